// As old as that of the course, because the version changes defaults of Go.
module lab

go 1.15

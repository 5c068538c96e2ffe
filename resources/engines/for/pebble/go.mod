module pebble-engine

go 1.25.0

require github.com/cockroachdb/pebble/v2 v2.1.7

// Package labrpc stands in for the course's package. It has only the private fields that the adapter relies on.
package labrpc

import (
	"bytes"
	"encoding/gob"
)

type request struct {
	svcMeth string
	args    []byte
	replyCh chan result
}

type result struct {
	ok    bool
	reply []byte
}

type ClientEnd struct{ ch chan request }

func (end *ClientEnd) Call(method string, args, reply interface{}) bool {
	var encoded bytes.Buffer
	if err := gob.NewEncoder(&encoded).Encode(args); err != nil {
		panic(err)
	}
	results := make(chan result)
	end.ch <- request{method, encoded.Bytes(), results}
	got := <-results
	return got.ok && gob.NewDecoder(bytes.NewReader(got.reply)).Decode(reply) == nil
}

// Package store contains what all services with versions share.
package store

import (
	"bytes"

	"6.5840/kvsrv1/rpc"
	"6.5840/labgob"
)

// Entry is the content of a key.
type Entry struct {
	Value   string
	Version rpc.Tversion
}

// Store contains keys. It needs no table of clients, because a repeated Put fails by its version.
type Store map[string]Entry

// Get reads a key.
func (s Store) Get(args rpc.GetArgs) rpc.GetReply {
	entry, exists := s[args.Key]
	if !exists {
		return rpc.GetReply{Err: rpc.ErrNoKey}
	}
	return rpc.GetReply{Value: entry.Value, Version: entry.Version, Err: rpc.OK}
}

// Put writes a key if it has the expected version. A key that does not exist has version 0.
func (s Store) Put(args rpc.PutArgs) rpc.PutReply {
	switch entry, exists := s[args.Key]; {
	case entry.Version == args.Version:
		s[args.Key] = Entry{args.Value, entry.Version + 1}
		return rpc.PutReply{Err: rpc.OK}
	case exists:
		return rpc.PutReply{Err: rpc.ErrVersion}
	}
	return rpc.PutReply{Err: rpc.ErrNoKey}
}

// Outcome returns what a clerk reports of a Put. If it has been sent before, an earlier copy may have raised the version.
func Outcome(err rpc.Err, isRepeated bool) rpc.Err {
	if err == rpc.ErrVersion && isRepeated {
		return rpc.ErrMaybe
	}
	return err
}

// Encode returns the bytes of a value.
func Encode(value any) []byte {
	var buffer bytes.Buffer
	if err := labgob.NewEncoder(&buffer).Encode(value); err != nil {
		panic(err)
	}
	return buffer.Bytes()
}

// Decode returns a new value, because gob would merge the bytes into an old one.
func Decode[T any](data []byte) (value T) {
	if err := labgob.NewDecoder(bytes.NewBuffer(data)).Decode(&value); err != nil {
		panic(err)
	}
	return value
}

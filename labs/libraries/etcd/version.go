package adapter

import (
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// Since 3.7, the library has pointers to its messages and their fields. The folder v3.6 has this file for earlier versions.
type (
	entry     = *pb.Entry
	message   = *pb.Message
	hardState = *pb.HardState
	confState = *pb.ConfState
)

// get reads a field, and field makes one.
func get[T any](field *T) (value T) {
	if field != nil {
		value = *field
	}
	return value
}

func field[T any](value T) *T { return &value }

// pass turns a pointer into what the library takes, and pointer does the reverse.
func pass[T any](pointer *T) *T   { return pointer }
func pointer[T any](passed *T) *T { return passed }

func encode(m proto.Message) []byte {
	data, err := proto.Marshal(m)
	must(err)
	return data
}

func decode[T proto.Message](data []byte, into T) T {
	must(proto.Unmarshal(data, into))
	return into
}

func single(kind pb.ConfChangeType, id uint64) *pb.ConfChangeSingle {
	return &pb.ConfChangeSingle{Type: &kind, NodeId: &id}
}

func (n *node) built(m *pb.Message) { n.env.Built(&m.Type) }

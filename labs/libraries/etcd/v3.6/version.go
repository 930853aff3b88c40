package adapter

import pb "go.etcd.io/raft/v3/raftpb"

// Until 3.6, the library passes its messages and their fields by value.
type (
	entry     = pb.Entry
	message   = pb.Message
	hardState = pb.HardState
	confState = pb.ConfState
)

func get[T any](field T) T       { return field }
func field[T any](value T) T     { return value }
func pass[T any](pointer *T) T   { return *pointer }
func pointer[T any](passed T) *T { return &passed }

func encode(m interface{ Marshal() ([]byte, error) }) []byte {
	data, err := m.Marshal()
	must(err)
	return data
}

func decode[T interface{ Unmarshal([]byte) error }](data []byte, into T) T {
	must(into.Unmarshal(data))
	return into
}

func single(kind pb.ConfChangeType, id uint64) pb.ConfChangeSingle {
	return pb.ConfChangeSingle{Type: kind, NodeID: id}
}

// built cannot tell where a copy of a message comes from.
func (n *node) built(*pb.Message) {}

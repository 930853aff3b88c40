package adapter

import (
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

func init() {
	configure = func(n *node, config *raft.Config) {
		if n.env.Option("async_storage_writes") != "true" {
			return
		}
		config.AsyncStorageWrites = true
		// The messages that wait for a write, in the order of the writes.
		waiting := make(chan []pb.Message, 1<<12)
		n.finish = func(ready *raft.Ready) { n.finishLater(ready, waiting) }
		go func() {
			for responses := range waiting {
				n.env.Store.Sync()
				n.env.Do(func() {
					n.respond(responses)
					n.advance()
				})
			}
		}()
	}
}

// finishLater sends messages at once, as the documentation of AsyncStorageWrites allows.
func (n *node) finishLater(ready *raft.Ready, waiting chan<- []pb.Message) {
	for _, m := range ready.Messages {
		switch m.To {
		case raft.LocalAppendThread:
			waiting <- m.Responses
		case raft.LocalApplyThread:
			n.apply(m.Entries)
			n.respond(m.Responses)
		default:
			n.send(&m)
		}
	}
}

func (n *node) respond(responses []pb.Message) {
	for _, m := range responses {
		if m.To == n.env.ID {
			must(n.raw.Step(m))
		} else {
			n.send(&m)
		}
	}
}

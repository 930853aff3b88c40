package adapter

import "go.etcd.io/raft/v3"

func init() {
	configure = func(n *node, config *raft.Config) {
		config.StepDownOnRemoval = true
		if n.env.Option("async_storage_writes") != "true" {
			return
		}
		config.AsyncStorageWrites = true
		// The messages that wait for a write, in the order of the writes.
		waiting := make(chan []message, 1<<12)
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
func (n *node) finishLater(ready *raft.Ready, waiting chan<- []message) {
	for _, m := range ready.Messages {
		switch get(m.To) {
		case raft.LocalAppendThread:
			waiting <- m.Responses
		case raft.LocalApplyThread:
			n.apply(m.Entries)
			n.respond(m.Responses)
		default:
			n.send(pointer(m))
		}
	}
}

func (n *node) respond(responses []message) {
	for _, m := range responses {
		if get(m.To) == n.env.ID {
			n.step(m)
		} else {
			n.send(pointer(m))
		}
	}
}

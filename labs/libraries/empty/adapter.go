// Package adapter runs a Raft library under raftlab. raftlab's docs/reference/adapters.md describes the interface.
package adapter

import "raftlab/library"

type node struct {
	env *library.Env
}

// Start makes one incarnation of a server.
func Start(env *library.Env) library.Node {
	n := &node{env: env}
	n.restore()
	return n
}

func (n *node) restore() {
	panic("not written yet: create your server from env.ID, env.IDs and env.Store, and pass a stored snapshot to env.Restore")
}

func (n *node) Tick() {
	panic("not written yet: advance its clock. After each event: write to env.Store, env.Show, Store.Sync, env.Send, env.Apply")
}

func (n *node) Receive(message library.Message) {
	panic("not written yet: decode message.Data, and pass it to your server")
}

func (n *node) Propose(command []byte) {
	panic("not written yet: propose the command, and do not wait")
}

// Transfer stays empty if the library cannot transfer its leadership.
func (n *node) Transfer(to uint64) {}

package adapter

import (
	"encoding/gob"
	"raftlab/library"

	"github.com/hashicorp/raft"
)

func init() {
	gob.Register(&raft.RequestPreVoteRequest{})
	setPreVote = func(config *raft.Config, isOn bool) { config.PreVoteDisabled = !isOn }
}

// RequestPreVote exists since version 1.7. Earlier ones do without this file.
func (n *node) RequestPreVote(to raft.ServerID, _ raft.ServerAddress, a *raft.RequestPreVoteRequest, reply *raft.RequestPreVoteResponse) error {
	return n.call(to, request{Meaning: library.Meaning{Kind: library.PreVote, Term: a.Term}, Args: a}, reply)
}

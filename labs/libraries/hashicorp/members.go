package adapter

import (
	"raftlab/library"
	"slices"

	"github.com/hashicorp/raft"
)

func (n *node) members() (voters, learners []uint64) {
	latest, _ := n.latest.Load().(raft.Configuration)
	for _, server := range latest.Servers {
		if server.Suffrage == raft.Voter {
			voters = append(voters, number(server.ID))
		} else {
			learners = append(learners, number(server.ID))
		}
	}
	return voters, learners
}

func (n *node) isVoter(id uint64) bool {
	voters, _ := n.members()
	return slices.Contains(voters, id)
}

// StoreConfiguration applies a change. A snapshot can end with it.
func (n *node) StoreConfiguration(index uint64, _ raft.Configuration) {
	n.Apply(&raft.Log{Index: index})
}

func (n *node) showMembers() {
	voters, learners := n.members()
	n.env.ShowMembers(voters, nil, learners)
}

func (n *node) Change(change library.Change) {
	id := slices.Concat(change.Voters, change.Learners, change.Removed)[0]
	server, address := raft.ServerID(name(id)), raft.ServerAddress(name(id))
	// Otherwise, a request waits until all earlier ones have ended.
	timeout := n.env.ElectionTimeout / 10
	switch {
	case len(change.Voters) > 0:
		go n.raft.AddVoter(server, address, 0, timeout)
	case len(change.Removed) > 0:
		go n.raft.RemoveServer(server, 0, timeout)
	case n.isVoter(id):
		go n.raft.DemoteVoter(server, 0, timeout)
	default:
		go n.raft.AddNonvoter(server, address, 0, timeout)
	}
}

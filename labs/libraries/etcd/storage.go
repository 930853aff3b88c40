package adapter

import (
	"raftlab/library"
	"strconv"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// changeKey has the index of the last applied change of the members.
const changeKey = "change"

func (n *node) lastChange() uint64 {
	if saved := n.env.Store.Get(changeKey); saved != nil {
		return number(string(saved))
	}
	return 0
}

func (n *node) restore() {
	store, members := n.env.Store, &pb.ConfState{Voters: n.env.FirstVoters()}
	if saved := store.Snapshot(); saved.Index > 0 {
		members = decode(store.SnapshotMembers(saved.Index), &pb.ConfState{})
		metadata := &pb.SnapshotMetadata{Index: field(saved.Index), Term: field(saved.Term), ConfState: pass(members)}
		must(n.ApplySnapshot(pass(&pb.Snapshot{Data: saved.Data, Metadata: pass(metadata)})))
		n.env.Restore(saved.Data)
	}
	n.use(members)
	for _, e := range store.Log() {
		must(n.Append([]entry{{Index: field(e.Index), Term: field(e.Term), Type: field(pb.EntryType(e.Kind)), Data: e.Data}}))
	}
}

// InitialState only restores as much of the commit index as the members need. The leader sends it again.
func (n *node) InitialState() (hardState, confState, error) {
	store := n.env.Store
	term, vote := store.Vote()
	commit := max(store.Snapshot().Index, n.lastChange())
	// A leader only appends a change when the one before it is committed. A crash can come before that is saved.
	previous := uint64(0)
	for _, e := range store.Log() {
		if e.Kind != 0 {
			commit, previous = max(commit, previous), e.Index
		}
	}
	return pass(&pb.HardState{Term: field(term), Vote: field(vote), Commit: field(commit)}), pass(n.members), nil
}

func (n *node) use(members *pb.ConfState) {
	n.members = members
	n.env.ShowMembers(members.Voters, members.VotersOutgoing, members.Learners)
}

// write keeps the order that the library's README prescribes. A Ready never has both a snapshot and entries, because the
// adapter takes one after each message.
func (n *node) write(ready *raft.Ready) {
	entries := make([]library.Entry, len(ready.Entries))
	for i, e := range ready.Entries {
		entries[i] = library.Entry{Index: get(e.Index), Term: get(e.Term), Kind: uint8(get(e.Type)), Data: e.Data}
	}
	n.env.Store.Append(entries...)
	must(n.Append(ready.Entries))
	if !raft.IsEmptyHardState(ready.HardState) {
		n.env.Store.SetVote(get(ready.Term), get(ready.Vote))
	}
	if snapshot := ready.Snapshot; !raft.IsEmptySnap(snapshot) {
		n.use(pointer(snapshot.Metadata.ConfState))
		n.compact(get(snapshot.Metadata.Index), get(snapshot.Metadata.Term), snapshot.Data)
		must(n.ApplySnapshot(snapshot))
		n.env.Restore(snapshot.Data)
	}
}

func (n *node) compact(index, term uint64, data []byte) {
	n.env.Store.SetSnapshotMembers(index, encode(n.members))
	n.env.Store.Compact(index, term, data)
}

func (n *node) apply(entries []entry) {
	for _, e := range entries {
		index, isChange := get(e.Index), get(e.Type) == pb.EntryConfChangeV2
		if isChange {
			n.applyChange(index, e.Data)
		} else {
			n.env.Apply(index, e.Data)
		}
		// A new member refuses a snapshot that does not have it.
		if base := n.env.Store.Snapshot().Index; index >= base+n.env.SnapshotInterval || isChange && base > 0 {
			snapshot, err := n.CreateSnapshot(index, n.members, n.env.Snapshot(index))
			must(err)
			must(n.Compact(index))
			n.compact(index, get(e.Term), snapshot.Data)
		}
	}
}

func (n *node) applyChange(index uint64, data []byte) {
	if store := n.env.Store; index > n.lastChange() {
		store.Set(changeKey, strconv.AppendUint(nil, index, 10))
		store.Sync()
	}
	n.env.Apply(index, nil)
	n.use(n.raw.ApplyConfChange(pass(decode(data, &pb.ConfChangeV2{}))))
}

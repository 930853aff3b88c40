package adapter

import (
	"bytes"
	"encoding/gob"
	"io"
	"raftlab/library"
	"reflect"
	"time"

	"github.com/hashicorp/raft"
)

// request has one of the library's requests.
type request struct {
	Meaning  library.Meaning
	Args     any
	Snapshot []byte
}

func init() {
	for _, args := range []any{&raft.AppendEntriesRequest{}, &raft.RequestVoteRequest{}, &raft.InstallSnapshotRequest{}, &raft.TimeoutNowRequest{}} {
		gob.Register(args)
	}
}

func encode(value any) []byte {
	var buffer bytes.Buffer
	return must(&buffer, gob.NewEncoder(&buffer).Encode(value)).Bytes()
}

// built lets reports mark the line that has set one of these fields.
func (n *node) built(message any, names ...string) {
	for _, name := range names {
		if field := reflect.ValueOf(message).Elem().FieldByName(name); field.IsValid() {
			n.env.Built(field.Addr().Interface())
		}
	}
}

func (n *node) call(to raft.ServerID, r request, reply any) error {
	n.show()
	data := encode(r)
	n.built(r.Args, "Term")
	data, err := n.env.Call(number(to), r.Meaning, data, 2*n.env.ElectionTimeout)
	if err != nil {
		return err
	}
	// The library reuses its replies, and gob leaves out zeros.
	reflect.ValueOf(reply).Elem().SetZero()
	return gob.NewDecoder(bytes.NewReader(data)).Decode(reply)
}

func (n *node) Consumer() <-chan raft.RPC                  { return n.rpcs }
func (n *node) SetHeartbeatHandler(handler func(raft.RPC)) { n.heartbeat = handler }
func (n *node) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (n *node) AppendEntries(to raft.ServerID, _ raft.ServerAddress, a *raft.AppendEntriesRequest, reply *raft.AppendEntriesResponse) error {
	meaning := library.Meaning{Kind: library.Append, Term: a.Term, Index: a.PrevLogEntry, LogTerm: a.PrevLogTerm, Entries: len(a.Entries), Commit: a.LeaderCommitIndex}
	if a.PrevLogEntry == 0 && len(a.Entries) == 0 && a.LeaderCommitIndex == 0 {
		meaning.Kind = library.Heartbeat
	}
	return n.call(to, request{Meaning: meaning, Args: a}, reply)
}

func (n *node) RequestVote(to raft.ServerID, _ raft.ServerAddress, a *raft.RequestVoteRequest, reply *raft.RequestVoteResponse) error {
	// The library asks some servers before it votes for itself. That is safe, but the rules take a request for this vote.
	for n.term.Load() < a.Term {
		time.Sleep(time.Millisecond)
	}
	return n.call(to, request{Meaning: library.Meaning{Kind: library.Vote, Term: a.Term, Index: a.LastLogIndex, LogTerm: a.LastLogTerm}, Args: a}, reply)
}

func (n *node) InstallSnapshot(to raft.ServerID, _ raft.ServerAddress, a *raft.InstallSnapshotRequest, reply *raft.InstallSnapshotResponse, data io.Reader) error {
	meaning := library.Meaning{Kind: library.InstallSnapshot, Term: a.Term, Index: a.LastLogIndex, LogTerm: a.LastLogTerm}
	return n.call(to, request{meaning, a, must(io.ReadAll(data))}, reply)
}

func (n *node) TimeoutNow(to raft.ServerID, _ raft.ServerAddress, a *raft.TimeoutNowRequest, reply *raft.TimeoutNowResponse) error {
	return n.call(to, request{Args: a}, reply)
}

func (n *node) Receive(message library.Message) { go n.serve(message) }
func (n *node) serve(message library.Message) {
	r, responses := new(request), make(chan raft.RPCResponse, 1)
	must(r, gob.NewDecoder(bytes.NewReader(message.Data)).Decode(r))
	rpc := raft.RPC{Command: r.Args, Reader: bytes.NewReader(r.Snapshot), RespChan: responses}
	if r.Meaning.Kind == library.Heartbeat && n.env.Option("heartbeat_fast_path") == "true" {
		n.heartbeat(rpc)
	} else {
		n.rpcs <- rpc
	}
	response, meaning := <-responses, library.Meaning{Index: r.Meaning.Index + uint64(r.Meaning.Entries)}
	switch reply := response.Response.(type) {
	case *raft.RequestVoteResponse:
		meaning.Kind, meaning.Term, meaning.Reject = library.VoteReply, reply.Term, !reply.Granted
	case *raft.AppendEntriesResponse:
		meaning.Kind, meaning.Term, meaning.Reject = library.AppendReply, reply.Term, !reply.Success
	case *raft.InstallSnapshotResponse:
		meaning.Kind, meaning.Term, meaning.Reject = library.AppendReply, reply.Term, !reply.Success
	}
	if response.Error == nil {
		n.show()
		data := encode(response.Response)
		n.built(response.Response, "Granted", "Success")
		n.env.Reply(message, meaning, data)
	}
}

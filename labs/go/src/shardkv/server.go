package shardkv

import (
	"sync"
	"sync/atomic"
	"time"

	"6.5840/labgob"
	"6.5840/labrpc"
	"6.5840/raft"
	"6.5840/replica"
	"6.5840/shardctrler"
)

// interval is how long a leader rests before it looks for a new configuration again.
const interval = 50 * time.Millisecond

// ShardKV is one server of a group.
type ShardKV struct {
	*replica.Replica
	rf         *raft.Raft // for the course's tester
	group      *groupMachine
	controller *shardctrler.Clerk
	connect    func(string) *labrpc.ClientEnd
	dead       int32
	installing sync.Map // the moves whose shard is being installed
}

func StartServer(servers []*labrpc.ClientEnd, me int, persister *raft.Persister, maxraftstate int, gid int, ctrlers []*labrpc.ClientEnd, make_end func(string) *labrpc.ClientEnd) *ShardKV {
	for _, command := range []interface{}{Begin{}, Op{}, shardctrler.Config{}, Arrival{}, Move{}} {
		labgob.Register(command)
	}
	group := newGroup(gid)
	replica := replica.Start(servers, me, persister, maxraftstate, group)
	kv := &ShardKV{replica, replica.Raft(), group, shardctrler.MakeClerk(ctrlers), make_end, 0, sync.Map{}}
	go kv.lead()
	return kv
}

// Kill tells all goroutines to stop.
func (kv *ShardKV) Kill() {
	atomic.StoreInt32(&kv.dead, 1)
	kv.Replica.Kill()
}

// Execute handles the request of a clerk. Reads are replicated, too, so that no server answers with an old value.
func (kv *ShardKV) Execute(op *Op, reply *Reply) { kv.replicate(*op, reply) }

// Install handles the request of another group, which gives a shard to this one.
func (kv *ShardKV) Install(arrival *Arrival, reply *Reply) {
	if !kv.group.knows(arrival.Move) {
		return
	}
	// Many copies of a request may arrive at once. One of them is enough.
	if _, isBusy := kv.installing.LoadOrStore(arrival.Move, true); !isBusy {
		defer kv.installing.Delete(arrival.Move)
		kv.replicate(*arrival, reply)
	}
}

func (kv *ShardKV) replicate(command interface{}, reply *Reply) {
	if value, ok := kv.Submit(command); ok {
		*reply = value.(Reply)
	}
}

// lead does the work of the leader.
func (kv *ShardKV) lead() {
	begun := 0 // the last term in which this server has led
	sent := map[Move]time.Time{}
	for ; atomic.LoadInt32(&kv.dead) == 0; time.Sleep(interval) {
		term, isLeader := kv.rf.GetState()
		if !isLeader {
			continue
		}
		if term != begun {
			if _, ok := kv.Submit(Begin{term}); !ok {
				continue
			}
			begun = term
		}
		next, leaving := kv.group.tasks()
		for move, departure := range leaving {
			// The answer may take long, and others need this leader.
			if time.Since(sent[move]) >= 2*interval {
				sent[move] = time.Now()
				go kv.giveAway(move, departure)
			}
		}
		if next > 0 {
			if config := kv.controller.Query(next); config.Num == next {
				kv.Submit(config)
			}
		}
	}
}

// giveAway sends a shard to its next group. It deletes the shard when that group has it.
func (kv *ShardKV) giveAway(move Move, departure Departure) {
	for _, server := range departure.To {
		var reply Reply
		arrival := Arrival{move, departure.Shard}
		if kv.connect(server).Call("ShardKV.Install", &arrival, &reply) && reply.Done {
			kv.Submit(move)
			return
		}
	}
}

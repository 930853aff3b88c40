package shardkv

import (
	"bytes"
	"sync"

	"6.5840/labgob"
	"6.5840/shardctrler"
)

// groupMachine is what the log of a group decides.
type groupMachine struct {
	mu  sync.Mutex
	gid int
	state
}

type state struct {
	Config  shardctrler.Config
	Served  map[int]Shard
	Awaited map[int]bool // the group serves these shards when their data have arrived
	Leaving map[Move]Departure
}

// Departure is a shard whose next group may not have the data yet.
type Departure struct {
	Shard Shard
	To    []string
}

// Arrival brings the data of a shard to its next group.
type Arrival struct {
	Move  Move
	Shard Shard
}

// Begin is the first command of a leader. It commits those of earlier terms.
type Begin struct{ Term int }

func newGroup(gid int) *groupMachine {
	return &groupMachine{gid: gid, state: state{Served: map[int]Shard{}, Awaited: map[int]bool{}, Leaving: map[Move]Departure{}}}
}

// Apply returns a Reply. All commands except an Op are also done if they have no effect, because they come too late.
func (g *groupMachine) Apply(command interface{}) interface{} {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch command := command.(type) {
	case Op:
		shard, ok := g.Served[key2shard(command.Key)]
		if !ok {
			return Reply{WrongGroup: true}
		}
		return Reply{Done: true, Value: shard.execute(&command)}
	case shardctrler.Config:
		if command.Num == g.Config.Num+1 && len(g.Awaited) == 0 {
			g.adopt(command)
		}
	case Arrival:
		g.install(&command)
	case Move:
		delete(g.Leaving, command)
	}
	return Reply{Done: true}
}

func (s Shard) execute(op *Op) string {
	if op.Kind == "Get" {
		return s.Values[op.Key]
	}
	// The log may contain an operation twice.
	if op.Sequence > s.Last[op.Client] {
		s.Last[op.Client] = op.Sequence
		if op.Kind == "Append" {
			op.Value = s.Values[op.Key] + op.Value
		}
		s.Values[op.Key] = op.Value
	}
	return ""
}

func (g *groupMachine) adopt(next shardctrler.Config) {
	for number, to := range next.Shards {
		switch from := g.Config.Shards[number]; {
		case from == to:
		case to == g.gid && from != 0:
			g.Awaited[number] = true
		case to == g.gid:
			g.Served[number] = Shard{map[string]string{}, map[int64]int{}}
		case from == g.gid:
			if to != 0 {
				g.Leaving[Move{next.Num, number}] = Departure{g.Served[number], next.Groups[to]}
			}
			delete(g.Served, number)
		}
	}
	g.Config = next
}

// install copies the data, because the log keeps them.
func (g *groupMachine) install(arrival *Arrival) {
	move := arrival.Move
	if move.Num == g.Config.Num && g.Awaited[move.Shard] {
		shard := Shard{map[string]string{}, map[int64]int{}}
		for key, value := range arrival.Shard.Values {
			shard.Values[key] = value
		}
		for client, sequence := range arrival.Shard.Last {
			shard.Last[client] = sequence
		}
		g.Served[move.Shard] = shard
		delete(g.Awaited, move.Shard)
	}
}

// knows returns whether the group has the configuration with which a move begins.
func (g *groupMachine) knows(move Move) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return move.Num <= g.Config.Num
}

// tasks returns the number of the next configuration, or 0 while shards are awaited, and the shards that leave.
func (g *groupMachine) tasks() (next int, leaving map[Move]Departure) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.Awaited) == 0 {
		next = g.Config.Num + 1
	}
	leaving = map[Move]Departure{}
	for move, departure := range g.Leaving {
		leaving[move] = departure
	}
	return next, leaving
}

func (g *groupMachine) Snapshot() []byte {
	g.mu.Lock()
	defer g.mu.Unlock()
	var buffer bytes.Buffer
	if err := labgob.NewEncoder(&buffer).Encode(g.state); err != nil {
		panic(err)
	}
	return buffer.Bytes()
}

func (g *groupMachine) Restore(snapshot []byte) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.state = state{}
	if err := labgob.NewDecoder(bytes.NewBuffer(snapshot)).Decode(&g.state); err != nil {
		panic(err)
	}
}

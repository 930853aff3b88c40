// Command raftlab runs one server: the student's Raft, controlled by raftlab.
package main

import (
	"fmt"
	"math/rand"
	"runtime"

	raftapi "API"
	"MODULE/labrpc"
	"MODULE/raftlab/host"
	tester "PERSISTER"
	raft "RAFT"
)

// taken receives a value when the service has taken the last applied message.
var taken = make(chan struct{}, 1)

func main() {
	var boot host.Frame
	host.Next(&boot)
	state, snapshot := boot.Data[:boot.ID:boot.ID], boot.Data[boot.ID:]
	applied := make(chan raftapi.ApplyMsg)
	ends, persister := labrpc.Ends(int(boot.B)), tester.RestorePersister(state, snapshot)
	var server server
	host.AtOnce(func() { server = raft.Make(ends, int(boot.A), persister, applied) })
	labrpc.Register(server)
	go deliver(server, applied)
	host.Serve(func(frame host.Frame) { handle(server, frame) })
}

type server interface {
	Start(command interface{}) (int, int, bool)
	GetState() (int, bool)
}

// handle processes a frame. Calls of the student's code get their own goroutine, because they may block.
func handle(server server, frame host.Frame) {
	switch frame.Kind {
	case host.Request:
		go labrpc.Handle(frame.ID, string(frame.Data[:frame.A]), frame.Data[frame.A:])
	case host.Reply:
		labrpc.Returned(frame.ID, frame.A != 0, frame.Data)
	case host.Start:
		go func() {
			index, term, isLeader := server.Start(command(frame))
			host.Started(frame.ID, index, term, isLeader)
		}()
	case host.State:
		go func() { host.Reports(server.GetState()) }()
	case host.Snapshot:
		go func() {
			server.(interface{ Snapshot(int, []byte) }).Snapshot(int(frame.A), frame.Data)
			host.Snapshotted()
		}()
	case host.Applied:
		taken <- struct{}{}
	case host.Stacks:
		text := make([]byte, 1<<20)
		host.TellStacks(text[:runtime.Stack(text, true)])
	case host.Skip:
		// Since Go 1.24, rand.Seed can have no effect.
		for i := uint32(0); i < frame.ID; i++ {
			rand.Int63()
		}
	case host.Kill:
		if mortal, ok := server.(interface{ Kill() }); ok {
			go mortal.Kill()
		}
	}
}

// command decodes a command, which is a number or a string.
func command(frame host.Frame) interface{} {
	if frame.A != 0 {
		return string(frame.Data)
	}
	number := 0
	for i := 7; i >= 0; i-- {
		number = number<<8 | int(frame.Data[i])
	}
	return number
}

// deliver replaces the tester's applier: it takes the next message after the service has taken the last one.
func deliver(server server, applied chan raftapi.ApplyMsg) {
	for message := range applied {
		if message.CommandValid {
			if isOld(message.CommandIndex, message.Command) {
				continue
			}
			deliverCommand(message.CommandIndex, message.Command)
		} else if !deliverSnapshot(server, message) {
			continue
		}
		<-taken
	}
}

func deliverCommand(index int, command interface{}) {
	switch command := command.(type) {
	case int:
		host.ApplyInteger(index, int64(command))
	case string:
		host.ApplyText(index, command)
	case nil:
		host.ApplyText(index, "")
	default:
		panic(fmt.Sprintf("at index %d a %T was applied, which nobody has given to Start", index, command))
	}
}

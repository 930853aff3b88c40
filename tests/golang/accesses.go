package raft

import (
	"bytes"
	"context"
	"sync"
	"sync/atomic"
	"time"

	"6.5840/labgob"
)

// Each line that ends with "races" must appear in a report, and no other line of this file.

func both(first, second func()) {
	go first()
	go func() {
		time.Sleep(50 * time.Millisecond)
		second()
	}()
}

// ordered writes a variable before release, and again after acquire.
func ordered(release, acquire func()) {
	x := 0
	both(func() { x++; release() }, func() { acquire(); x++ })
}

func synchronised() {
	var (
		mu    sync.Mutex
		rw    sync.RWMutex
		group sync.WaitGroup
		once  sync.Once
		flag  atomic.Bool
		table sync.Map
	)
	mu.Lock()
	ordered(mu.Unlock, mu.Lock)
	rw.RLock()
	ordered(rw.RUnlock, rw.Lock)
	group.Add(1)
	ordered(group.Done, group.Wait)
	ordered(func() { once.Do(func() {}) }, func() { once.Do(func() {}) })
	ordered(func() { flag.Store(true) }, func() { flag.Load() })
	ordered(func() { table.Store(1, 1) }, func() { table.Load(1) })
	direct, buffered, fired := make(chan int), make(chan int, 1), make(chan int)
	ordered(func() { <-direct }, func() { direct <- 1 })
	ordered(func() { buffered <- 1 }, func() {
		select {
		case <-buffered:
		case <-time.After(time.Hour):
		}
	})
	ordered(func() { time.AfterFunc(time.Millisecond, func() { close(fired) }) }, func() { <-fired })
	work, cancel := context.WithCancel(context.Background())
	ordered(cancel, func() { <-work.Done() })
	cond := sync.NewCond(new(sync.Mutex))
	cond.L.Lock()
	ordered(cond.Wait, cond.L.Lock)
}

func unsynchronised(disk *Persister) {
	var (
		x, y, z int32
		rw      sync.RWMutex
	)
	table, grown, copied, sent := map[int]int{}, make([]int, 0, 4), []int{1}, []int{1}
	encoder := labgob.NewEncoder(new(bytes.Buffer))
	both(func() { table[1] = 1 }, func() { println(table[2]) })                    // races
	both(func() { _ = append(grown, 1) }, func() { _ = append(grown, 2) })         // races
	both(func() { copy(copied, []int{2}) }, func() { println(copied[0]) })         // races
	both(func() { encoder.Encode(sent) }, func() { sent[0] = 2 })                  // races
	both(func() { atomic.AddInt32(&x, 1) }, func() { println(x) })                 // races
	both(func() { rw.RLock(); y++; rw.RUnlock() }, func() { rw.RLock(); y++ })     // races
	both(func() { z++; disk.SnapshotSize() }, func() { disk.SnapshotSize(); z++ }) // races
}

package runtime

// If memory is short, any allocation can start a collection, even in the middle of a write to a map. Go would continue with another
// goroutine afterwards. But raftlab's own packages have no locks, because those would cost time in every call. So the goroutine
// that starts a collection is the next one to run.

var (
	raftlabCollector guintptr
	// The goroutines whose turn has come in the meantime.
	raftlabPostponed gQueue
)

// raftlabCollects returns the number of the goroutine's locks, which the scheduler is about to forget.
func raftlabCollects() int32 {
	if raftlabCollector == 0 {
		raftlabCollector.set(getg())
	}
	return raftlabLocks
}

// raftlabPostpones is called before a goroutine gets the processor.
func raftlabPostpones(gp *g) bool {
	if raftlabCollector == 0 || raftlabCollector.ptr() == gp || isSystemGoroutine(gp, true) {
		return false
	}
	raftlabPostponed.pushBack(gp)
	return true
}

func raftlabHasCollected(locks int32) {
	if raftlabCollector.ptr() != getg() {
		return
	}
	raftlabCollector, raftlabLocks = 0, locks
	systemstack(func() {
		for !raftlabPostponed.empty() {
			runqput(getg().m.p.ptr(), raftlabPostponed.pop(), false)
		}
	})
}

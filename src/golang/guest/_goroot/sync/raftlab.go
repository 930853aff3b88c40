package sync

func raftlabLocked()
func raftlabUnlocked()

// These methods wrap the original ones. The writers of an RWMutex use a Mutex.

func (m *Mutex) Lock() {
	m.raftlabLock()
	raftlabLocked()
}

func (m *Mutex) Unlock() {
	m.raftlabUnlock()
	raftlabUnlocked()
}

func (rw *RWMutex) RLock() {
	rw.raftlabRLock()
	raftlabLocked()
}

func (rw *RWMutex) RUnlock() {
	rw.raftlabRUnlock()
	raftlabUnlocked()
}

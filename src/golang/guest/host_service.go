package host

import "unsafe"

// The additional kinds of frames for services, which follow those in `host.go`.
const (
	Clerk = Skip + 1 + iota
	Operate
)

//go:wasmimport raftlab accepted
//go:noescape
func accepted(index, term int64, command unsafe.Pointer, commandLen uint32)

//go:wasmimport raftlab compacted
//go:noescape
func compacted(index int64, snapshot unsafe.Pointer, snapshotLen uint32)

//go:wasmimport raftlab returned
//go:noescape
func returned(result unsafe.Pointer, length uint32)

// Accepted reports that Raft has accepted a command from the service.
func Accepted(index, term int, command []byte) {
	accepted(int64(index), int64(term), pointer(command), uint32(len(command)))
}

// Took reports that the service has taken a command from the apply channel.
func Took(index int, command []byte) {
	apply(0, int64(index), 0, pointer(command), uint32(len(command)))
}

// Compacted reports that the service gives a snapshot to Raft.
func Compacted(index int, snapshot []byte) {
	compacted(int64(index), pointer(snapshot), uint32(len(snapshot)))
}

// Returned reports the result of a clerk's operation.
func Returned(result []byte) { returned(pointer(result), uint32(len(result))) }

//go:wasmimport raftlab ready
func ready()

// Ready reports that the service has started.
func Ready() { ready() }

//go:wasmimport raftlab registers
//go:noescape
func registers(name unsafe.Pointer, nameLen uint32)

//go:wasmimport raftlab registered
//go:noescape
func registered(name unsafe.Pointer, nameLen uint32) uint32

// Registers reports that this server or clerk has registered a type with this name.
func Registers(name string) {
	Aside(func() {
		text := []byte(name)
		registers(pointer(text), uint32(len(text)))
	})
}

// IsRegistered returns whether any server or clerk of the run has registered a type with this name.
func IsRegistered(name string) bool {
	text := []byte(name)
	return registered(pointer(text), uint32(len(text))) != 0
}

// Aside stops the clock while it calls report, because real servers report nothing.
func Aside(report func()) {
	stop(1)
	report()
	stop(0)
}

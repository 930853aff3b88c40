// Package inspect tells raftlab what the student's messages and fields mean.
package inspect

import (
	"reflect"
	"strings"
	"unsafe"

	"guest/raftlab/host"
)

// Describes messages with the paper's terms. Solutions choose their own field names, so fields are recognised by name
// patterns and types. Ambiguous facts are left out, and raftlab's rules do without them.

// The kinds of messages. The numbers must match `facts.rs`.
const (
	unknown = iota
	requestVote
	appendEntries
	installSnapshot
)

// The positions of the facts. Position 0 holds the message's kind, and one bit for each known fact.
const (
	known   = iota
	term    // the sender's term
	who     // the number of the candidate or leader
	index   // prevLogIndex, lastLogIndex or lastIncludedIndex
	ofTerm  // the term of the entry at that index
	amount  // number of entries, or size of the snapshot in bytes
	commit  // leaderCommit
	verdict // voteGranted or success
)

// fact is the location of a fact in a struct.
type fact struct {
	place  int
	offset uintptr
	kind   reflect.Kind
}

type plan struct {
	kind  int
	facts []fact
	// The field that marks a request as a pre-vote; nil if there is none.
	isTrial *fact
}

// Message describes the requests or the replies of one method.
type Message struct {
	// Method is the method's name in raftlab's network.
	Method  string
	IsReply bool
	// The plan for the type of the last message.
	kind reflect.Type
	plan *plan
}

// Heard reports that a server has received a message, which may change its term or role.
func (message *Message) Heard(value reflect.Value) {
	if facts := message.Facts(value); facts[known]&(1<<term) != 0 {
		host.Hears(facts[term])
	} else {
		host.Hears(-1)
	}
}

// Facts returns the known facts of a message.
func (message *Message) Facts(value reflect.Value) (facts host.Facts) {
	for value.Kind() == reflect.Ptr || value.Kind() == reflect.Interface {
		value = value.Elem()
	}
	if !value.IsValid() {
		return facts
	}
	if kind := value.Type(); kind != message.kind {
		message.kind, message.plan = kind, makePlan(message.Method, kind, message.IsReply)
	}
	known := message.plan
	if known.kind == unknown {
		return facts
	}
	if !value.CanAddr() {
		copied := reflect.New(value.Type()).Elem()
		copied.Set(value)
		value = copied
	}
	known.read(unsafe.Pointer(value.UnsafeAddr()), &facts)
	return facts
}

func (plan *plan) read(at unsafe.Pointer, facts *host.Facts) {
	if plan.isTrial != nil && plan.isTrial.value(at) != 0 {
		return
	}
	facts[known] = int64(plan.kind) << 8
	for i := range plan.facts {
		place := plan.facts[i].place
		facts[known] |= 1 << uint(place)
		facts[place] = plan.facts[i].value(at)
	}
}

func (fact *fact) value(at unsafe.Pointer) int64 {
	at = unsafe.Pointer(uintptr(at) + fact.offset)
	switch fact.kind {
	case reflect.Int, reflect.Int64, reflect.Uint, reflect.Uint64:
		return *(*int64)(at)
	case reflect.Int32:
		return int64(*(*int32)(at))
	case reflect.Uint32:
		return int64(*(*uint32)(at))
	case reflect.Bool:
		return int64(*(*uint8)(at))
	default: // a slice: its length follows its address
		return int64(*(*int)(unsafe.Pointer(uintptr(at) + unsafe.Sizeof(uintptr(0)))))
	}
}

func makePlan(method string, kind reflect.Type, isReply bool) *plan {
	made := &plan{kind: kindOf(strings.ToLower(method))}
	if made.kind == unknown || kind.Kind() != reflect.Struct {
		return &plan{}
	}
	// If two fields match a fact, it stays unknown, unless one of them has the paper's name.
	certain, twice := map[int]bool{}, map[int]bool{}
	found := map[int]fact{}
	eachField(kind, 0, "", func(name string, offset uintptr, kind reflect.Type) {
		if !isReply && kind.Kind() == reflect.Bool && strings.Contains(name, "pre") {
			made.isTrial = &fact{0, offset, reflect.Bool}
			return
		}
		place := placeOf(made.kind, isReply, name, kind)
		if place == 0 || certain[place] {
			return
		}
		_, known := found[place]
		isCertain := papersNames[name]
		twice[place] = known && !isCertain
		certain[place] = isCertain
		found[place] = fact{place, offset, kind.Kind()}
	})
	for place := term; place <= verdict; place++ {
		if fact, ok := found[place]; ok && !twice[place] {
			made.facts = append(made.facts, fact)
		}
	}
	return made
}

// eachField visits all fields, including those of nested structs.
func eachField(kind reflect.Type, offset uintptr, prefix string, visit func(string, uintptr, reflect.Type)) {
	for i := 0; i < kind.NumField(); i++ {
		field := kind.Field(i)
		name := prefix + strings.ToLower(strings.ReplaceAll(fieldName(kind, field), "_", ""))
		if field.Type.Kind() == reflect.Struct {
			if field.Anonymous {
				name = prefix
			}
			eachField(field.Type, offset+field.Offset, name, visit)
			continue
		}
		visit(name, offset+field.Offset, field.Type)
	}
}

var papersNames = map[string]bool{
	"term": true, "lastlogindex": true, "lastlogterm": true, "prevlogindex": true, "prevlogterm": true, "entries": true,
	"leadercommit": true, "lastincludedindex": true, "lastincludedterm": true, "data": true, "votegranted": true,
	"success": true, "candidateid": true, "leaderid": true,
}

func kindOf(method string) int {
	switch {
	// Only the methods of Raft have no service in their names.
	case has(method, ".", "prevote", "preelection", "prerequest"):
		return unknown
	case has(method, "vote"):
		return requestVote
	case has(method, "snapshot"):
		return installSnapshot
	case has(method, "append", "heartbeat", "entries", "synclog"):
		return appendEntries
	}
	return unknown
}

// placeOf returns the position of the fact that a field holds, or 0 if it holds none.
func placeOf(message int, isReply bool, name string, kind reflect.Type) int {
	switch kind.Kind() {
	case reflect.Bool:
		if isReply && !has(name, "conflict", "fail", "err", "reject", "inconsist", "mismatch", "outdate", "stale", "retry", "need") {
			return verdict
		}
	case reflect.Slice:
		isBytes := kind.Elem().Kind() == reflect.Uint8
		if !isReply && (message == installSnapshot) == isBytes && message != requestVote {
			return amount
		}
	case reflect.Int, reflect.Int64, reflect.Int32, reflect.Uint, reflect.Uint64, reflect.Uint32:
		if isReply {
			if strings.HasSuffix(name, "term") && !has(name, "conflict", "last", "prev", "log", "x", "index", "expect", "next") {
				return term
			}
			return 0
		}
		return placeOfNumber(message, name)
	}
	return 0
}

func placeOfNumber(message int, name string) int {
	ofEntry := has(name, "last", "prev", "perv", "pre", "log", "include", "snapshot", "install")
	switch {
	case has(name, "commit"):
		return commit
	case has(name, "term") && ofEntry:
		return ofTerm
	case has(name, "term"):
		return term
	case ofEntry && (has(name, "index", "idx") || message != installSnapshot):
		return index
	case has(name, "candidate", "leader", "from", "server", "sender", "peer") || name == "id" || name == "me":
		return who
	}
	return 0
}

func has(name string, words ...string) bool {
	for _, word := range words {
		if strings.Contains(name, word) {
			return true
		}
	}
	return false
}

package inspect

import (
	"reflect"
	"strconv"
	"strings"

	"guest/raftlab/host"
)

// Handler is a method that handles requests.
type Handler struct {
	Name        string
	Args, Reply reflect.Type
}

// Show tells raftlab the address of the Raft struct, so that raftlab can read it between steps. Before the first run,
// it also describes the struct's fields and the messages.
func Show(server any, handlers []Handler) {
	value := reflect.ValueOf(server)
	if value.Kind() != reflect.Ptr || value.Elem().Kind() != reflect.Struct {
		return
	}
	if !host.Shows(value.Pointer()) {
		return
	}
	raft := value.Elem().Type()
	list := fieldList{raft: raft}
	list.addStruct(raft, "", "", 0, 0)
	for _, handler := range handlers {
		list.lines = append(list.lines, missing(handler.Name, handler.Args, false)...)
		list.lines = append(list.lines, missing(handler.Name, handler.Reply, true)...)
	}
	list.lines = append(list.lines, unusedNames()...)
	host.Fields(strings.Join(list.lines, "\n"))
}

// fieldList describes values by their name, kind, size and route. See `value.rs` for the routes.
type fieldList struct {
	// The type of the Raft struct. Structs of other packages are skipped, except locks and atomics.
	raft  reflect.Type
	lines []string
}

// deepest is the maximum number of pointers and slices on the way to a value.
const deepest = 3

func (list *fieldList) add(kind reflect.Type, name, route string, offset uintptr, depth int) {
	here := route + strconv.Itoa(int(offset))
	leaf := func(what string) {
		list.lines = append(list.lines, name+" "+what+" "+strconv.Itoa(int(kind.Size()))+" "+here)
	}
	switch kind.Kind() {
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64, reflect.Uint, reflect.Uint8, reflect.Uint16,
		reflect.Uint32, reflect.Uint64, reflect.Bool:
		leaf("int")
	case reflect.String:
		leaf("text")
	case reflect.Struct:
		list.addStruct(kind, name, route, offset, depth)
	case reflect.Ptr:
		// Some helper structs point back to their Raft struct.
		if depth < deepest && kind.Elem() != list.raft {
			list.add(kind.Elem(), name, here+">", 0, depth+1)
		}
	case reflect.Slice:
		if depth < deepest && !strings.Contains(route, "[") {
			list.add(kind.Elem(), name+"[]", here+"["+strconv.Itoa(int(kind.Elem().Size()))+"]", 0, depth+1)
		}
	}
}

func (list *fieldList) addStruct(kind reflect.Type, name, route string, offset uintptr, depth int) {
	switch {
	case kind.PkgPath() == "sync" && (kind.Name() == "Mutex" || kind.Name() == "RWMutex"):
		state := offset + firstInt32(kind)
		list.lines = append(list.lines, name+" lock 4 "+route+strconv.Itoa(int(state)))
	case kind.PkgPath() == "sync/atomic" && kind.NumField() > 0:
		value := kind.Field(kind.NumField() - 1)
		list.add(value.Type, name, route, offset+value.Offset, depth)
	case kind.PkgPath() == list.raft.PkgPath() && kind.Name() != "Persister":
		for i := 0; i < kind.NumField(); i++ {
			field := kind.Field(i)
			inner := fieldName(kind, field)
			if name != "" {
				inner = name + "." + inner
			}
			if field.Anonymous && field.Type.PkgPath() == list.raft.PkgPath() {
				inner = name
			}
			list.add(field.Type, inner, route, offset+field.Offset, depth)
		}
	}
}

// firstInt32 returns the offset of a mutex's state, which is odd while the mutex is locked.
func firstInt32(kind reflect.Type) uintptr {
	for kind.Kind() == reflect.Struct {
		i := 0
		for kind.Field(i).Type.Size() == 0 {
			i++
		}
		if field := kind.Field(i); field.Offset == 0 {
			kind = field.Type
		} else {
			return field.Offset
		}
	}
	return 0
}

// missing lists the facts that no field of a message holds. It skips unfinished messages, which lack more than half.
func missing(method string, kind reflect.Type, isReply bool) []string {
	plan := makePlan(method, kind, isReply)
	found := map[int]bool{}
	for _, fact := range plan.facts {
		found[fact.place] = true
	}
	var lines []string
	expected := papersFacts(plan.kind, isReply)
	for _, fact := range expected {
		if !found[fact.place] {
			lines = append(lines, "? "+kind.Name()+"."+fact.name)
		}
	}
	if 2*len(lines) > len(expected) {
		return nil
	}
	return lines
}

type papersFact struct {
	place int
	name  string
}

// papersFacts returns the facts in Figures 2 and 13 that raftlab's rules need.
func papersFacts(kind int, isReply bool) []papersFact {
	switch {
	case isReply && kind == requestVote:
		return []papersFact{{term, "term"}, {verdict, "voteGranted"}}
	case isReply && kind == appendEntries:
		return []papersFact{{term, "term"}, {verdict, "success"}}
	case kind == requestVote:
		return []papersFact{{term, "term"}, {index, "lastLogIndex"}, {ofTerm, "lastLogTerm"}}
	case kind == appendEntries:
		return []papersFact{{term, "term"}, {index, "prevLogIndex"}, {ofTerm, "prevLogTerm"}, {amount, "entries"}, {commit, "leaderCommit"}}
	case kind == installSnapshot && !isReply:
		return []papersFact{{term, "term"}, {index, "lastIncludedIndex"}, {ofTerm, "lastIncludedTerm"}, {amount, "data"}}
	}
	return nil
}

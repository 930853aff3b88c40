package gob

import (
	"reflect"
	"slices"
	"unsafe"
)

// Most solutions save their whole log with every command, and send its last entries to the others. So the elements of
// lists are cached together with their encoding, and only new elements are encoded.

// worthwhile is the minimum length of a list that uses the cache.
const worthwhile = 4

// dependencies has one bit for each type that an interface has held. A stream can only reuse the encoding of an element
// after it has defined the types in it.
type dependencies uint64

// uncached is the dependency that no stream meets. It marks elements that can change without a change of their own
// memory, because they have pointers, maps or slices, and elements whose encoding contains a definition.
const uncached dependencies = 1 << 63

var nextDependency dependencies = 1

func (c *coder) dependency() dependencies {
	if c.bit == 0 && c.needsDefinition {
		if c.bit = nextDependency; c.bit != uncached {
			nextDependency <<= 1
		}
	}
	return c.bit
}

// memo is the cache for lists of one type.
type memo struct {
	element *coder
	size    uintptr
	values  values
	// A copy of the elements. It keeps their strings and interfaces alive, so equal memory means equal values.
	list    reflect.Value
	bytes   []byte
	entries []entry
	// The dependencies of all entries.
	needs dependencies
	// Number of elements in lists that had nothing in common with the cache, since the last one that had.
	missed int
	// Number of lists since the cache was cleaned, and the first element that any of them has used.
	lists, first int
	// Whether a list is being written. Its elements can contain lists of the same type, which do not use the cache.
	// After an error, the cache is incomplete, and stays busy.
	isBusy bool
}

// entry describes the encoding of one element.
type entry struct {
	end   int
	needs dependencies
}

// memoOf returns nil for lists that a cache does not help.
func memoOf(kind reflect.Type, element *coder) *memo {
	if sort := element.kind.Kind(); sort != reflect.Struct && sort != reflect.Interface || element.kind.Size() == 0 {
		return nil
	}
	return &memo{element: element, size: element.kind.Size(), values: valuesOf(kind), list: reflect.Zero(kind)}
}

// write appends the encoded elements of the list at an address.
func (memo *memo) write(enc *Encoder, to []byte, at unsafe.Pointer) []byte {
	now := *(*sliceHeader)(at)
	first, same := find(now.data, now.len, memo.list.UnsafePointer(), len(memo.entries), memo.size)
	if same == 0 {
		// Keep the cache, unless it seems to be useless.
		if memo.missed += now.len; memo.missed < len(memo.entries) {
			return enc.appendElements(to, memo.element, now.data, now.len)
		}
	}
	memo.missed, memo.isBusy = 0, true
	to = memo.reuse(enc, to, now.data, first, same)
	if known := first + same; same < now.len {
		memo.bytes, memo.entries = memo.bytes[:memo.start(known)], memo.entries[:known]
		memo.list = reflect.AppendSlice(memo.list.Slice(0, known), memo.values.at(at).Slice(same, now.len))
		for i := same; i < now.len; i++ {
			to = memo.add(enc, to, unsafe.Add(now.data, uintptr(i)*memo.size))
		}
	}
	memo.isBusy = false
	memo.clean(first)
	return to
}

// reuse appends count elements of a list, which the cache has from position first on.
func (memo *memo) reuse(enc *Encoder, to []byte, list unsafe.Pointer, first, count int) []byte {
	copied := memo.start(first)
	if lacking := memo.needs &^ enc.held; lacking != 0 {
		for i, entry := range memo.entries[first : first+count] {
			if entry.needs&lacking != 0 {
				to = append(to, memo.bytes[copied:memo.start(first+i)]...)
				to = memo.element.write(enc, to, unsafe.Add(list, uintptr(i)*memo.size), 0)
				copied, lacking = entry.end, lacking&^enc.held
			}
		}
	}
	return append(to, memo.bytes[copied:memo.start(first+count)]...)
}

// add appends a new element, and keeps its encoding.
func (memo *memo) add(enc *Encoder, to []byte, at unsafe.Pointer) []byte {
	start := len(to)
	enc.needs = 0
	to = memo.element.write(enc, to, at, 0)
	if enc.needs&uncached == 0 {
		memo.bytes = append(memo.bytes, to[start:]...)
	}
	memo.entries = append(memo.entries, entry{len(memo.bytes), enc.needs})
	memo.needs |= enc.needs
	return to
}

// start returns where the encoding of an element begins.
func (memo *memo) start(position int) int {
	if position == 0 {
		return 0
	}
	return memo.entries[position-1].end
}

// clean forgets the first elements from time to time, if no list has used them. They are probably in a snapshot now.
func (memo *memo) clean(first int) {
	if memo.lists == 0 || first < memo.first {
		memo.first = first
	}
	if memo.lists = (memo.lists + 1) % 100; memo.lists != 0 || memo.first == 0 {
		return
	}
	start := memo.start(memo.first)
	memo.bytes, memo.entries = slices.Clone(memo.bytes[start:]), slices.Clone(memo.entries[memo.first:])
	for i := range memo.entries {
		memo.entries[i].end -= start
	}
	memo.list = reflect.AppendSlice(reflect.Zero(memo.list.Type()), memo.list.Slice(memo.first, memo.list.Len()))
}

package inspect

import (
	"fmt"
	"reflect"
	"unsafe"

	"guest/raftlab/gob"
)

// largestInMap is the size of the largest elements that Go stores in a map itself.
const largestInMap = 128

// mapType is the beginning of the runtime's description of a map, in all supported versions.
type mapType struct {
	_                [6]uintptr
	key, elem, group unsafe.Pointer
}

// mapStep describes a group of eight slots, as `inspect/maps.rs` reads it. Until Go 1.23, these are buckets.
func mapStep(kind reflect.Type) string {
	group := gob.TypeAt((*mapType)(gob.Address(kind)).group)
	form, slots := "g", group.Field(1)
	if group.Field(0).Type.Kind() == reflect.Array {
		form = "b"
	}
	keyStride := slots.Type.Elem().Size()
	elements, stride := slots.Offset, keyStride
	if group.NumField() == 2 {
		elements += slots.Type.Elem().Field(1).Offset
	} else {
		elements, stride = group.Field(2).Offset, kind.Elem().Size()
	}
	return fmt.Sprintf("%s%d,%d,%d,%d,%d,%d", form, group.Size(), kind.Key().Size(), slots.Offset, keyStride, elements, stride)
}

package gob

import (
	"strings"

	"guest/raftlab/host"
)

var (
	find    = host.Find
	encodes = host.Encodes
)

func share(name, kind string) { host.Registers(kind + "\n" + name) }

func shared() (all []registration) {
	for _, text := range host.Registered() {
		kind, name, _ := strings.Cut(text, "\n")
		all = append(all, registration{name, kind})
	}
	return all
}

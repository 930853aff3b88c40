// Package environment uses the machine as solutions do. Report must return the same under raftlab as on Linux.
package environment

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

var errorNames = map[syscall.Errno]string{
	syscall.ENOENT: "ENOENT", syscall.EEXIST: "EEXIST", syscall.ENOTDIR: "ENOTDIR", syscall.EISDIR: "EISDIR",
	syscall.ENOTEMPTY: "ENOTEMPTY", syscall.EBADF: "EBADF", syscall.EINVAL: "EINVAL", syscall.ENAMETOOLONG: "ENAMETOOLONG",
}

var report strings.Builder

// note adds a line with the results of a call.
func note(results ...any) {
	_, _, line, _ := runtime.Caller(1)
	fmt.Fprint(&report, "result of line ", line, ":")
	for _, result := range results {
		var errno syscall.Errno
		switch value := result.(type) {
		case *os.File:
			result = value != nil
		case os.FileInfo:
			if result = value.Mode().Type(); !value.IsDir() {
				result = fmt.Sprint(result, value.Size())
			}
		case error:
			if errors.As(value, &errno) {
				result = errorNames[errno]
			}
		}
		fmt.Fprint(&report, " ", result)
	}
	report.WriteString("\n")
}

// Report works in a new folder.
func Report() string {
	note(os.Mkdir("empty", 0o700), os.Chdir("empty"))
	files()
	folders()
	machine()
	return report.String()
}

func files() {
	note(os.Remove("log"))
	note(os.Open("log"))
	log, _ := os.Create("log")
	note(log.WriteString("first line of the log\n"))
	note(log.Truncate(3), log.Truncate(-1), log.Sync())
	note(log.Seek(2, io.SeekEnd))
	note(log.Seek(-9, io.SeekCurrent))
	note(log.WriteString("a"))
	note(log.WriteAt([]byte("b"), 1))
	note(log.ReadAt(make([]byte, 9), 2))
	appender, _ := os.OpenFile("log", os.O_WRONLY|os.O_APPEND, 0)
	note(appender.WriteString("c"))
	note(appender.Read(make([]byte, 1)))
	note(os.OpenFile("log", os.O_CREATE|os.O_EXCL, 0o600))
	note(os.WriteFile("old", []byte("no end of line"), 0o600), os.Rename("log", "old"), os.Rename("log", "old"))
	note(os.ReadFile("old"))
	reader, _ := os.Open("old")
	note(reader.WriteString("d"))
	note(os.Chmod("old", 0o644), os.Chtimes("old", time.Unix(1, 0), time.Unix(2, 0)))
	status, _ := reader.Stat()
	note(status, status.ModTime().Unix())
	note(os.Readlink("old"))
	note(os.Remove("old"), log.Close(), log.Close())
	note(io.ReadAll(reader))
	note(appender.Truncate(1 << 30))
	note(appender.WriteString("end of a long log\n"))
	note(appender.Stat())
	note(os.Create(strings.Repeat("n", 256)))
}

func folders() {
	note(os.MkdirAll("a/b", 0o700), os.Mkdir("a", 0o700), os.WriteFile("a/f", nil, 0o600))
	note(os.Stat("a/b"))
	note(os.Stat("a/f/g"))
	note(os.Create("a"))
	note(os.ReadFile("a"))
	note(os.ReadDir("a/f"))
	note(os.Remove("a"), os.Rename("a", "a/b/c"), os.Rename("a/b", "a/f"), os.Rename("a", "z"), os.Chdir("z/b"))
	note(os.ReadDir(".."))
	for number := range 100 {
		_ = os.WriteFile(fmt.Sprintf("%0100d", number), nil, 0o600)
	}
	names, err := filepath.Glob("0*")
	note(len(names), err, os.Chdir("../.."), os.RemoveAll("z"), os.RemoveAll("z"))
	note(os.ReadDir("."))
	temporary, err := os.MkdirTemp("", "raft")
	note(err, os.Remove(temporary))
}

func machine() {
	note(os.WriteFile(os.DevNull, []byte("discarded\n"), 0o600))
	note(os.ReadFile(os.DevNull))
	note(os.Stat(os.DevNull))
	note(io.ReadAll(os.Stdin))
	zone, err := time.LoadLocation("Asia/Shanghai")
	note(time.Unix(1e9, 0).In(zone), err)
	for _, find := range []func() (string, error){os.UserHomeDir, os.Executable, os.Getwd} {
		path, err := find()
		_, missing := os.Stat(path)
		note(err, missing)
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt)
	time.Sleep(time.Millisecond)
	signal.Stop(signals)
}

var garbage []byte

// IsPreempted returns whether an allocation that starts a collection lets another goroutine run.
func IsPreempted() bool {
	defer debug.SetGCPercent(debug.SetGCPercent(1))
	var hasRun atomic.Bool
	go hasRun.Store(true)
	for range 16 {
		garbage = make([]byte, 1<<18)
	}
	return hasRun.Load()
}

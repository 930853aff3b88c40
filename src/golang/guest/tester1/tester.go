// Package tester replaces what a Raft can use of the course's package tester1.
package tester

import (
	"math/rand"
	"time"
)

// Randstring returns n random letters.
func Randstring(n int) string {
	text := make([]byte, n)
	for i := range text {
		text[i] = byte('a' + rand.Intn(26))
	}
	return string(text)
}

// The colours and rows of the timeline that the course's tester draws.
const (
	COLOR_INFO    string = "#FAFAFA"
	COLOR_NEUTRAL string = "#FFECB3"
	COLOR_SUCCESS string = "#C8E6C9"
	COLOR_FAILURE string = "#FFCDD2"
	COLOR_FAULT   string = "#B3E5FC"
	COLOR_USER    string = "#FFF176"
	TAG_CHECKER   string = "$ Checker"
	TAG_PARTITION string = "$ Failure"
	TAG_INFO      string = "$ Test Info"
)

// These functions add to that timeline. Raftlab does not draw it.

func Annotate(tag, title, details string)                                         {}
func AnnotateInfo(title, details string)                                          {}
func AnnotateInfoInterval(start int64, title, details string)                     {}
func AnnotatePointColor(tag, title, details, color string)                        {}
func AnnotateInterval(tag string, start int64, title, details string)             {}
func AnnotateIntervalColor(tag string, start int64, title, details, color string) {}
func AnnotateContinuous(tag, title, details string)                               {}
func AnnotateContinuousColor(tag, title, details, color string)                   {}
func AnnotateContinuousEnd(tag string)                                            {}
func AnnotateTest(title string, servers int)                                      {}
func AnnotateCheckerBegin(details string)                                         {}
func AnnotateCheckerEnd(title, details, color string)                             {}
func AnnotateCheckerSuccess(title, details string)                                {}
func AnnotateCheckerFailure(title, details string)                                {}
func AnnotateCheckerNeutral(title, details string)                                {}
func AnnotateCheckerFailureBeforeExit(title, details string)                      {}
func AnnotateConnection(connected []bool)                                         {}
func AnnotateTwoPartitions(one, other []int)                                      {}
func AnnotateClearFailure()                                                       {}
func AnnotateShutdown(servers []int)                                              {}
func AnnotateShutdownAll()                                                        {}
func AnnotateRestart(servers []int)                                               {}
func AnnotateRestartAll()                                                         {}
func PostAnnotatorInfoInterval(start int64, title, details string)                {}
func SetAnnotationFinalized()                                                     {}
func GetAnnotationFinalized() bool                                                { return false }
func GetAnnotateTimestamp() int64                                                 { return time.Now().UnixNano() }
func GetAnnotatorTimestamp() int64                                                { return time.Now().UnixNano() }

// Package branches has many kinds of blocks. Run reaches the same ones every time.
package branches

import "sort"

type counter struct{ sum int }

var total = &counter{}

func (c *counter) IsLarge(number int) bool {
	if number > 3 {
		return true
	}
	return false
}

func unused() { total.sum = 0 }

func last[T any](list []T) T {
	return list[len(list)-1]
}

var reset = func() {
	sort.Ints(nil)
}

// Go's linker gives these two the same name.
func 选举() {
	defer sort.Ints(nil)
}

func 心跳() {
	defer sort.Ints(nil)
}

func first[T any](list []T) T {
	defer func() {
		if recover() != nil {
			total.sum = -1
		}
	}()
	return list[0]
}

// Run must get the numbers 1, 2 and 5.
func Run(numbers []int) int {
	best := 0
	选举()
	for _, number := range numbers {
		if total.IsLarge(number) {
			continue
		}
		if number == 0 {
			best = number + 7
		}
		switch number {
		case 1:
			total.sum += first(numbers)
		case 3:
			total.sum--
		default:
			best = numbers[1]
		}
	}
	if best > 100 {
		心跳()
		panic("too large")
	} else if best > 1 {
		sort.Ints(numbers)
	} else {
		return -1
	}
	select {
	case <-make(chan bool):
		total.sum = 0
	default:
		total.sum++
	}
	return best
}

package timerslack

import (
	"os/exec"
	"runtime"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// inherited is the slack with which this process started, in nanoseconds.
var inherited = threadSlack()

// Relax raises the slack of all threads. After every idle moment and every fsync, the Go runtime's monitor
// thread would otherwise wake fifty times at intervals of 20 µs.
func Relax() {
	// The call fails in a program built with cgo, which then only uses a little more processor time.
	_, _, _ = syscall.AllThreadsSyscall(syscall.SYS_PRCTL, syscall.PR_SET_TIMERSLACK, uintptr(time.Millisecond), 0)
}

// Start is like cmd.Start, but gives the program the slack that this process had before [Relax].
func Start(cmd *exec.Cmd) error {
	runtime.LockOSThread() // a child inherits from the thread that starts it
	defer runtime.UnlockOSThread()

	defer setThreadSlack(threadSlack())
	setThreadSlack(inherited)
	return cmd.Start()
}

func threadSlack() int {
	slack, err := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
	if err != nil {
		return 0 // selects the thread's default
	}
	return slack
}

func setThreadSlack(nanoseconds int) {
	// A failure is ignored, because it affects only the precision of timers.
	_ = unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(nanoseconds), 0, 0, 0)
}

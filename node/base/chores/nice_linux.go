package chores

import "golang.org/x/sys/unix"

// beNice gives this thread the lowest CPU priority, which also lowers its I/O priority.
func beNice() { _ = unix.Setpriority(unix.PRIO_PROCESS, 0, 19) } // best effort

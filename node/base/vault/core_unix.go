//go:build unix

package vault

import "golang.org/x/sys/unix"

// disableCoreDumps prevents core dumps, which would expose decrypted data. A limit of 1 byte,
// unlike 0, also stops Linux from piping the dump to a program (core(5)).
func disableCoreDumps() {
	var limit unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_CORE, &limit) != nil {
		return // then the limit cannot be set either
	}
	limit.Cur = min(1, limit.Max)
	_ = unix.Setrlimit(unix.RLIMIT_CORE, &limit) // lowering a limit cannot fail
}

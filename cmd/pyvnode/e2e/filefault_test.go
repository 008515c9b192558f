//go:build linux && (amd64 || arm64)

package e2e

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"pyvnode/ledger/needtest"
)

// fileFault is a way in which some system calls of a child process can fail.
type fileFault struct {
	name  string
	errno unix.Errno // 0 kills the process
	calls []int32
	reads bool // opening a file without creating it can fail too
}

var (
	namingCalls  = []int32{unix.SYS_OPENAT, unix.SYS_MKDIRAT, unix.SYS_RENAMEAT, unix.SYS_RENAMEAT2, unix.SYS_UNLINKAT}
	writingCalls = []int32{unix.SYS_WRITE, unix.SYS_PWRITE64, unix.SYS_FALLOCATE}
	syncingCalls = []int32{unix.SYS_FSYNC, unix.SYS_FDATASYNC}

	fileFaults = []fileFault{
		{name: "full disk", errno: unix.ENOSPC, calls: slices.Concat(namingCalls, writingCalls, syncingCalls)},
		{name: "denied permission", errno: unix.EACCES, calls: namingCalls, reads: true},
		{name: "kill", calls: slices.Concat(namingCalls, writingCalls)},
	}
)

// The structures of seccomp_unotify(2).
type (
	seccompRequest struct {
		id   uint64
		pid  uint32
		_    uint32
		call int32
		_    [3]uint32
		args [6]uint64
	}
	seccompResponse struct {
		id    uint64
		_     int64
		errno int32
		flags uint32
	}
)

// start starts a command whose nth matching operation below dir will fail. The channel then receives a
// description of that operation.
func (f fileFault) start(t *testing.T, cmd *exec.Cmd, dir string, nth int) (*process, <-chan string) {
	// The filter must not be set in this process: a thread that waits for the listener in the runtime's own
	// write would block the garbage collector, and so the listener. The child sets it, and passes it back.
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	must(t, err)
	defer func() { _ = unix.Close(pair[0]) }()
	cmd.ExtraFiles = []*os.File{os.NewFile(uintptr(pair[1]), "listener")}
	cmd.Env = append(cmd.Env, faultVariable+"="+f.name)
	p, err := launch(cmd)
	must(t, errors.Join(err, cmd.ExtraFiles[0].Close()))

	control := make([]byte, unix.CmsgSpace(4))
	_, size, _, _, err := unix.Recvmsg(pair[0], make([]byte, 1), control, unix.MSG_CMSG_CLOEXEC)
	must(t, err)
	if size == 0 {
		needtest.Skip(t, "seccomp user notifications")
	}
	messages, err := unix.ParseSocketControlMessage(control)
	must(t, err)
	received, err := unix.ParseUnixRights(&messages[0])
	must(t, err)
	listener := received[0]

	hit := make(chan string, 1)
	go func() {
		defer func() { _ = unix.Close(listener) }()
		f.serve(listener, dir, nth, hit)
	}()
	return p, hit
}

// faultVariable tells a child process the name of its fault.
const faultVariable = "TEST_FILE_FAULT"

// init is the child's part of [fileFault.start]. It runs on the main thread, and executes the program again
// so that all threads have the filter.
func init() {
	const socket = 3
	for _, f := range fileFaults {
		if os.Getenv(faultVariable) != f.name {
			continue
		}
		_ = os.Unsetenv(faultVariable)
		if unix.Sendmsg(socket, []byte{0}, unix.UnixRights(f.filterThread()), nil, 0) == nil {
			_ = unix.Exec(os.Args[0], os.Args, os.Environ())
		}
		os.Exit(1)
	}
}

// filterThread reports the fault's calls by this thread and its children to a listener. It returns that
// file descriptor, or -1.
func (f fileFault) filterThread() int {
	filter := []unix.SockFilter{{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}}
	for _, call := range f.calls {
		filter = append(filter,
			unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ, K: uint32(call), Jf: 1},
			unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_USER_NOTIF})
	}
	filter = append(filter, unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW})

	if unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != nil {
		return -1
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	listener, _, _ := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_NEW_LISTENER,
		uintptr(unsafe.Pointer(&program)))
	return int(listener)
}

// serve answers a listener's calls, and reports the one that it makes fail.
func (f fileFault) serve(listener int, dir string, nth int, hit chan<- string) {
	for {
		ready := []unix.PollFd{{Fd: int32(listener), Events: unix.POLLIN}}
		if _, err := unix.Poll(ready, -1); err != nil {
			continue // interrupted
		}
		if ready[0].Revents&unix.POLLHUP != 0 {
			return
		}
		var r seccompRequest
		if ready[0].Revents&unix.POLLIN == 0 || !ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_RECV, unsafe.Pointer(&r)) {
			continue
		}

		response := seccompResponse{id: r.id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
		onlyReads := r.call == unix.SYS_OPENAT && r.args[2]&unix.O_CREAT == 0
		if path, inside := strings.CutPrefix(r.path(), dir); inside && (f.reads || !onlyReads) {
			if nth--; nth == 0 {
				hit <- fmt.Sprintf("system call %d on %s", r.call, path)
				response = seccompResponse{id: r.id, errno: -int32(f.errno)}
			}
			if nth == 0 && f.errno == 0 {
				_ = unix.Kill(int(r.pid), unix.SIGKILL)
			}
		}
		ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&response)) // the caller may be gone
	}
}

func ioctl(fd int, request uintptr, argument unsafe.Pointer) (ok bool) {
	_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(fd), request, uintptr(argument))
	return errno == 0
}

// path returns the file or directory on which a call operates, or "" if that is unknown.
func (r *seccompRequest) path() string {
	if fd := int32(r.args[0]); fd != unix.AT_FDCWD {
		path, _ := os.Readlink(fmt.Sprintf("/proc/%d/fd/%d", r.pid, fd))
		return path
	}

	name := make([]byte, unix.PathMax)
	local := []unix.Iovec{{Base: &name[0], Len: unix.PathMax}}
	_, _ = unix.ProcessVMReadv(int(r.pid), local, []unix.RemoteIovec{{Base: uintptr(r.args[1]), Len: unix.PathMax}}, 0)
	return unix.ByteSliceToString(name)
}

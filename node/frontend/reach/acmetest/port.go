package acmetest

import (
	"errors"
	"net"
	"os"
	"sync/atomic"
)

var portsTried atomic.Int32

// FreePort returns a loopback port for a server that starts later, as [Start] needs. It is below the
// ephemeral range, so the system does not give it to another socket in the meantime.
func FreePort() (int, error) { return FreePortIn(12000, 20000) }

// FreePortIn is like [FreePort], for the count ports that start at first. A test that needs many ports
// uses a range of its own, or it could take the port of another test's stopped server.
func FreePortIn(first, count int) (int, error) {
	for range count {
		port := first + (os.Getpid()%count*997+int(portsTried.Add(1)))%count
		if l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port}); err == nil {
			return port, l.Close()
		}
	}
	return 0, errors.New("no free port")
}

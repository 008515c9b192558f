package dataroot

import (
	"net"
	"strconv"
	"strings"
)

// MaxKeys is the maximum number of key pairs in a directory. Each takes up to a few milliseconds to
// read.
const MaxKeys = 1000

// maxHost is the maximum length of a host:port in bytes.
const maxHost = 270

// IsHost reports whether text is a valid host:port for the list of replication hosts.
func IsHost(text string) bool {
	host, port, err := net.SplitHostPort(text)
	if err != nil || host == "" || len(text) > maxHost || strings.ContainsFunc(host, func(r rune) bool { return r <= ' ' || r == 0x7f }) {
		return false
	}
	n, err := strconv.ParseUint(port, 10, 16)
	return err == nil && n > 0
}

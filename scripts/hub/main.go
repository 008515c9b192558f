//go:build linux

// Hub creates TAP devices and connects them like an Ethernet hub on a bad link: every frame reaches
// all other devices after a delay, unless it is dropped. It replaces tc's netem on kernels that
// lack it, for scripts/namespaces.sh.
//
//	hub [-delay 40ms] [-loss 0.01] INTERFACE…
//
// It prints "ready" once the interfaces exist, after which they may be moved to other network
// namespaces. It reads the commands "cut INTERFACE" and "mend INTERFACE" from standard input, one
// per line, and exits at EOF.
package main

import (
	"bufio"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// port is one interface.
type port struct {
	tap *os.File
	out chan frame
	cut atomic.Bool
}

type frame struct {
	due  time.Time
	data []byte
}

const (
	maxFrame = 1 << 16
	// queued is the queue length per interface. Further frames are dropped.
	queued = 8192
)

func main() {
	log.SetFlags(0)
	log.SetPrefix("hub: ")
	delay := flag.Duration("delay", 0, "delay of each frame")
	loss := flag.Float64("loss", 0, "fraction of frames to drop, 0 to 1")
	flag.Parse()
	ports := map[string]*port{}
	for _, name := range flag.Args() {
		tap, err := openTAP(name)
		if err != nil {
			log.Fatalf("interface %s: %v", name, err)
		}
		ports[name] = &port{tap: tap, out: make(chan frame, queued)}
	}
	for _, p := range ports {
		go p.deliver()
		go p.accept(ports, *delay, *loss)
	}
	fmt.Println("ready")
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		verb, name, _ := strings.Cut(lines.Text(), " ")
		p, ok := ports[name]
		if !ok || (verb != "cut" && verb != "mend") {
			log.Fatalf("invalid command %q", lines.Text())
		}
		p.cut.Store(verb == "cut")
	}
}

// openTAP creates a TAP device and returns its file.
func openTAP(name string) (*os.File, error) {
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_CLOEXEC|unix.O_NONBLOCK, 0)
	if err != nil {
		return nil, err
	}
	request, err := unix.NewIfreq(name)
	if err != nil {
		return nil, err
	}
	request.SetUint16(unix.IFF_TAP | unix.IFF_NO_PI)
	if err := unix.IoctlIfreq(fd, unix.TUNSETIFF, request); err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(fd), name), nil
}

// accept forwards the frames that an interface sends to all other ports.
func (p *port) accept(all map[string]*port, delay time.Duration, loss float64) {
	buf := make([]byte, maxFrame)
	for {
		n, err := p.tap.Read(buf)
		if err != nil {
			log.Fatal(err)
		}
		if p.cut.Load() {
			continue
		}
		f := frame{time.Now().Add(delay), append([]byte(nil), buf[:n]...)}
		for _, other := range all {
			if other == p || other.cut.Load() || rand.Float64() < loss {
				continue
			}
			select {
			case other.out <- f:
			default:
			}
		}
	}
}

// deliver writes queued frames to the interface when they are due.
func (p *port) deliver() {
	for f := range p.out {
		time.Sleep(time.Until(f.due))
		_, _ = p.tap.Write(f.data) // fails while the interface is down
	}
}

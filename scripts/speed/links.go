//go:build linux

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// Node i uses these ports plus i.
const (
	peerPort    = 5000
	apiPort     = 6000
	metricsPort = 7000
)

// separate reports whether each node has a network namespace of its own. Otherwise all share loopback.
func separate() bool { return *bridge || *delay > 0 }

// nameOf returns the name of a node's directory, namespace and interface.
func nameOf(node int) string { return fmt.Sprint("node", node) }

func addressOf(node int) string {
	if separate() {
		return fmt.Sprint("10.9.0.", node+1)
	}
	return "127.0.0.1"
}

// createLinks connects the parties and one newcomer.
func createLinks() error {
	if !separate() {
		return shell("ip link set lo up")
	}
	if err := shell("mkdir -p /run/netns; mount -t tmpfs none /run/netns"); err != nil {
		return err
	}

	var names []string
	for node := range *parties + 1 {
		names = append(names, nameOf(node))
	}
	connect := createBridge
	if *delay > 0 {
		connect = startHub
	}
	if err := connect(names); err != nil {
		return err
	}

	const configure = `ip netns add $1
		ip link set $1 netns $1
		ip -n $1 addr add $2/24 dev $1
		ip -n $1 link set $1 up
		ip -n $1 link set lo up`
	for node, name := range names {
		if err := shell(configure, name, addressOf(node)); err != nil {
			return err
		}
	}
	return nil
}

func createBridge(interfaces []string) error {
	return shell(`ip link add br0 up type bridge
		for name; do ip link add to-$name up master br0 type veth peer $name; done`, interfaces...)
}

// startHub connects interfaces with a delay. The hub ends with this program.
func startHub(interfaces []string) error {
	cmd := exec.Command(*hub, append([]string{"-delay", delay.String()}, interfaces...)...)
	cmd.Stderr = os.Stderr
	if _, err := cmd.StdinPipe(); err != nil {
		return err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}

	_, err = bufio.NewReader(out).ReadString('\n')
	go func() { _ = cmd.Wait() }() // keeps its input open
	return err
}

// shaping holds the tc arguments that imitate the queue of a home connection. Callers append the
// rate.
const shaping = "root tbf burst 16k latency 400ms rate "

func shell(script string, args ...string) error {
	_, err := output("sh", append([]string{"-ec", script, "sh"}, args...)...)
	return err
}

// dialNode connects to a node's loopback port from that node's namespace, so clients see no delay and
// add no traffic to the link.
func dialNode(_ context.Context, network, addr string) (conn net.Conn, err error) {
	if !separate() {
		return net.Dial(network, addr)
	}
	tcp, err := net.ResolveTCPAddr(network, addr)
	if err != nil {
		return nil, err
	}
	namespace, err := os.Open("/run/netns/" + nameOf(min(tcp.Port%1000, *parties)))
	if err != nil {
		return nil, err
	}
	defer namespace.Close()

	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread() // never unlocked, so the thread ends with the goroutine
		if err = unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET); err == nil {
			conn, err = net.Dial(network, addr)
		}
	}()
	<-done
	return conn, err
}

// traffic returns the bytes that all running parties have received and sent on their links.
func (r *run) traffic() (received, sent float64, err error) {
	if !separate() {
		return 0, 0, errors.New("measuring traffic needs -bridge")
	}
	for node := range r.up {
		counters, err := r.procNumbers(node, "net/dev", nameOf(node)+":")
		if err != nil {
			return 0, 0, err
		}
		received += counters[0]
		sent += counters[8]
	}
	return received, sent, nil
}

// procNumbers returns the numbers that follow a label in one of a node's files in /proc.
func (r *run) procNumbers(node int, file, label string) (numbers []float64, err error) {
	return numbersIn(fmt.Sprintf("/proc/%d/%s", r.nodes[node].Process.Pid, file), label)
}

func numbersIn(file, label string) (numbers []float64, err error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	_, rest, found := strings.Cut(string(text), label)
	if !found {
		return nil, fmt.Errorf("%s has no %q", file, label)
	}

	for field := range strings.FieldsSeq(rest) {
		number, err := strconv.ParseFloat(field, 64)
		if err != nil {
			break
		}
		numbers = append(numbers, number)
	}
	return numbers, nil
}

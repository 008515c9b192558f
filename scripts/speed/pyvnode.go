//go:build linux

package main

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
)

// pyvnode runs nodes with default settings, apart from their addresses. It uses only commands and
// routes that release 0.3.0 has too.
type pyvnode struct {
	program string
	tokens  []string // by node
}

// at runs a command on a node's data directory.
func (p *pyvnode) at(node int, args ...string) (string, error) {
	return output(p.program, append([]string{"--data", nameOf(node)}, args...)...)
}

func listenAddrs(node int) []string {
	return []string{
		fmt.Sprintf("/ip4/%s/udp/%d/quic-v1", addressOf(node), peerPort+node),
		fmt.Sprintf("/ip4/%s/tcp/%d", addressOf(node), peerPort+node),
	}
}

func (p *pyvnode) found() error {
	create := []string{"network", "create", "--name", "speed"}
	join := []string{"network", "join", nameOf(0) + "/genesis.json"}
	for node := range *parties {
		id, err := p.at(node, "identity", "--create")
		if err != nil {
			return err
		}
		create = append(create, "--member", id)
		if node == 0 {
			for _, addr := range listenAddrs(node) {
				join = append(join, addr+"/p2p/"+id)
			}
		}
	}

	if _, err := p.at(0, create...); err != nil {
		return err
	}
	for node := range *parties {
		if _, err := p.at(node+1, join...); err != nil {
			return err
		}
	}
	return os.WriteFile("password", []byte(rand.Text()), 0o600)
}

func (p *pyvnode) command(node int) []string {
	return []string{
		p.program, "--data", nameOf(node), "run",
		"--listen", strings.Join(listenAddrs(node), ","),
		"--web-listen", fmt.Sprint("127.0.0.1:", apiPort+node),
		"--metrics", fmt.Sprint("127.0.0.1:", metricsPort+node),
	}
}

func (p *pyvnode) connect(node int) error {
	err := await(nameOf(node)+" is ready", func() bool {
		if p.metric(node, "pyvnode_network_peers") < *parties-1 {
			return false
		}
		status, _ := p.at(node, "--format", "json", "status")
		return strings.Contains(status, `"signing":"ready"`)
	})
	if err != nil {
		return err
	}

	if _, err := p.at(node, "user", "add", "app", "--admin", "--password-file", "password"); err != nil {
		return err
	}
	if _, err := p.at(node, "user", "enrol", "app"); err != nil {
		return err
	}
	printed, err := p.at(node, "--format", "json", "web", "token", "app")
	if err != nil {
		return err
	}

	var created struct{ Token string }
	err = json.Unmarshal([]byte(printed), &created)
	p.tokens = append(p.tokens, created.Token)
	return err
}

func (p *pyvnode) write(node int, value string, wait bool) error {
	began := time.Now()
	var stored struct{ Header string }
	body := `{"kind":"note","payload":{"v":"` + value + `"}}`
	if err := fetchJSON(apiPort+node, "/api/v1/records", p.tokens[node], body, &stored); err != nil || !wait {
		return err
	}

	for time.Since(began) < time.Minute {
		time.Sleep(3*time.Millisecond + time.Since(began)/20)
		answer, err := fetch(apiPort+node, "/api/v1/records/"+stored.Header, p.tokens[node], "")
		if err != nil || bytes.Contains(answer, []byte(`"state":"confirmed"`)) {
			return err
		}
	}
	return fmt.Errorf("record %s was not confirmed", stored.Header)
}

func (p *pyvnode) final(node int) int { return p.metric(node, "pyvnode_ledger_confirmed_entries") }

// dropped is false because a node stores each record before it acknowledges it.
func (p *pyvnode) dropped(int) bool { return false }

func (p *pyvnode) values(node int) (map[string]bool, error) {
	exported, err := p.at(node, "export", "--kind", "note")
	held := map[string]bool{}
	for line := range strings.Lines(exported) {
		line = strings.ReplaceAll(line, `\"`, `"`) // a JSON document is exported as a string
		_, rest, _ := strings.Cut(line, `"v":"`)
		value, _, _ := strings.Cut(rest, `"`)
		held[value] = true
	}
	return held, err
}

// metric returns one of a node's metrics, or -1 if the node does not answer.
func (p *pyvnode) metric(node int, name string) int {
	page, _ := fetch(metricsPort+node, "/metrics", "", "")
	_, rest, _ := strings.Cut(string(page), "\n"+name+" ")
	text, _, _ := strings.Cut(rest, "\n")

	number, err := strconv.ParseFloat(text, 64)
	if err != nil {
		return -1
	}
	return int(number)
}

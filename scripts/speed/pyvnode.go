//go:build linux

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"pyvnode/node/client"
)

// pyvnode runs nodes with default settings, apart from their addresses. It uses only commands and
// routes that release 0.9.0 has too.
type pyvnode struct {
	program string
	join    []string         // the command with which a node joins
	tokens  []string         // by node
	clients []*client.Client // likewise
}

// at runs a command on a node's data directory.
func (p *pyvnode) at(node int, args ...string) (string, error) {
	return output(p.program, append([]string{"--data", nameOf(node)}, args...)...)
}

// jsonAt is like at, and decodes the command's JSON output into result.
func (p *pyvnode) jsonAt(node int, result any, args ...string) error {
	printed, err := p.at(node, append([]string{"--format", "json"}, args...)...)
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(printed), result)
}

func listenAddrs(node int) []string {
	return []string{
		fmt.Sprintf("/ip4/%s/udp/%d/quic-v1", addressOf(node), peerPort+node),
		fmt.Sprintf("/ip4/%s/tcp/%d", addressOf(node), peerPort+node),
	}
}

func (p *pyvnode) found() error {
	create := []string{"network", "create", "--name", "speed"}
	help, err := output(p.program, "network", "create", "--help")
	if err != nil {
		return err
	}
	if strings.Contains(help, "--public") { // In release 0.9.0, that is the default.
		create = append(create, "--public")
	}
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

	p.join = join

	if _, err := p.at(0, create...); err != nil {
		return err
	}
	for node := range *parties {
		if _, err := p.at(node+1, join...); err != nil {
			return err
		}
	}
	return nil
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

	var account struct{ Token string }
	if err := p.jsonAt(node, &account, "user", "add", "app", "--program", "--role", "records", "--role", "files"); err != nil {
		return err
	}
	var status struct{ Network string }
	if err := p.jsonAt(node, &status, "status"); err != nil {
		return err
	}

	c, err := client.New(fmt.Sprint("http://127.0.0.1:", apiPort+node), account.Token, status.Network)
	if err != nil {
		return err
	}
	c.HTTP = httpClient
	p.clients = append(p.clients, c)
	p.tokens = append(p.tokens, account.Token)
	return nil
}

func (p *pyvnode) write(node int, value string, wait bool) (err error) {
	if wait {
		_, err = p.writeBatch(node, []string{value})
	} else {
		_, err = p.post(node, value)
	}
	return err
}

// writeByClient stores a record with the Go client, without waiting for its confirmation.
func (p *pyvnode) writeByClient(node int, value string) error {
	one := client.Record{Kind: "note", JSON: map[string]string{"v": value}}
	_, err := p.clients[node].Put(context.Background(), []client.Record{one}, client.Recorded)
	return err
}

// post stores a record without waiting for its confirmation, and returns its header.
func (p *pyvnode) post(node int, value string) (header string, err error) {
	var stored struct{ Header string }
	body := `{"kind":"note","payload":{"v":"` + value + `"}}`
	err = fetchJSON(apiPort+node, "/api/v1/records", p.tokens[node], body, &stored)
	return stored.Header, err
}

// writeBatch waits until the records are confirmed.
func (p *pyvnode) writeBatch(node int, values []string) ([]string, error) {
	batch := make([]client.Record, len(values))
	for i, value := range values {
		batch[i] = client.Record{Kind: "note", JSON: map[string]string{"v": value}}
	}

	if _, err := p.clients[node].Put(context.Background(), batch, client.Confirmed); err != nil {
		return nil, err
	}
	return values, nil
}

// poll gets a record until it is confirmed, which hurries no cosigner.
func (p *pyvnode) poll(node int, header string) error {
	return await("record "+header+" is confirmed", func() bool {
		answer, _ := fetch(apiPort+node, "/api/v1/records/"+header, p.tokens[node], "")
		return bytes.Contains(answer, []byte(`"state":"confirmed"`))
	})
}

func (p *pyvnode) final(node int) int { return p.metric(node, "pyvnode_ledger_confirmed_entries") }

// dropped is false because a node stores each record before it acknowledges it.
func (p *pyvnode) dropped(int, time.Duration) bool { return false }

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

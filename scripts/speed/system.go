//go:build linux

package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"time"
)

// A system is one of the programs that are compared. Node number *parties is a newcomer without a vote.
type system interface {
	// found creates the directories of all nodes.
	found() error
	// command returns the command line that runs a node.
	command(node int) []string
	// connect waits until a party is connected and accepts records.
	connect(node int) error
	// write stores a record. With wait, it returns once the record is final.
	write(node int, value string, wait bool) error
	// writeBatch stores records with one request, and returns those that the node has accepted.
	writeBatch(node int, values []string) (accepted []string, err error)
	// final returns the number of confirmed or committed records, or -1 if the node does not answer.
	final(node int) int
	// dropped reports whether the first n nodes have given up on all records that are not final. idle
	// is the time since a record last became final.
	dropped(n int, idle time.Duration) bool
	// values reads all records back.
	values(node int) (map[string]bool, error)
}

// errBusy is a node's request to try again later.
var errBusy = errors.New("the node is busy")

var httpClient = &http.Client{
	Timeout: time.Minute,
	Transport: &http.Transport{
		DialContext:         dialNode,
		MaxIdleConnsPerHost: clients,
		IdleConnTimeout:     5 * time.Second,
		DisableCompression:  true,
	},
}

// fetch posts body, or gets the path if body is empty.
func fetch(port int, path, token, body string) ([]byte, error) {
	method := http.MethodGet
	if body != "" {
		method = http.MethodPost
	}
	request, err := http.NewRequest(method, fmt.Sprintf("http://127.0.0.1:%d%s", port, path), strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}

	response, err := httpClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()

	answer, err := io.ReadAll(response.Body)
	if response.StatusCode >= http.StatusMultipleChoices {
		return nil, fmt.Errorf("%s: %s: %s", path, response.Status, answer)
	}
	return answer, err
}

// fetchJSON is like fetch, and decodes the response into answer.
func fetchJSON(port int, path, token, body string, answer any) error {
	raw, err := fetch(port, path, token, body)
	if err != nil {
		return err
	}
	return json.Unmarshal(raw, answer)
}

// output runs a program, and returns what it prints.
func output(program string, args ...string) (string, error) {
	var stderr bytes.Buffer
	cmd := exec.Command(program, args...)
	cmd.Stderr = &stderr

	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%v: %w: %s", cmd, err, &stderr)
	}
	return strings.TrimSpace(string(out)), nil
}

// await polls until a condition holds.
func await(what string, holds func() bool) error {
	deadline := time.Now().Add(15 * time.Minute) // a node indexes the keys of an old ledger for several minutes
	for !holds() {
		if time.Now().After(deadline) {
			return fmt.Errorf("timed out waiting until %s", what)
		}
		time.Sleep(50 * time.Millisecond)
	}
	return nil
}

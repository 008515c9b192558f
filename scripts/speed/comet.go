//go:build linux

package main

import (
	"encoding/base64"
	"fmt"
	"os"
	"regexp"
	"strings"
	"time"
)

// comet runs CometBFT with its persistent key-value store as the application.
type comet struct {
	program  string
	settings []string // lines that replace those of config.toml
}

// cometTuning removes CometBFT's pauses, empty blocks, index and bandwidth limits.
var cometTuning = []string{
	`timeout_commit = "0s"`,
	`skip_timeout_commit = true`,
	`create_empty_blocks = false`,
	`timeout_propose = "500ms"`,
	`timeout_prevote = "200ms"`,
	`timeout_precommit = "200ms"`,
	`peer_gossip_sleep_duration = "10ms"`,
	`flush_throttle_timeout = "10ms"`,
	`send_rate = 51200000`,
	`recv_rate = 51200000`,
	`recheck = false`,
	`cache_size = 100000`,
	`indexer = "null"`,
	`discard_abci_responses = true`,
	`log_level = "error"`,
}

func (c *comet) found() error {
	_, err := output(c.program, "testnet", "--v", fmt.Sprint(*parties), "--n", "1", "--o", ".", "--populate-persistent-peers=false")
	if err != nil {
		return err
	}

	var peers []string
	for node := range *parties + 1 {
		earlier := fmt.Sprintf("persistent_peers = %q", strings.Join(peers, ","))
		batches := fmt.Sprint("max_request_batch_size = ", batchSize)
		if err := configure(nameOf(node)+"/config/config.toml", append([]string{earlier, batches}, c.settings...)); err != nil {
			return err
		}
		id, err := output(c.program, "show-node-id", "--home", nameOf(node))
		if err != nil {
			return err
		}
		peers = append(peers, fmt.Sprintf("%s@%s:%d", id, addressOf(node), peerPort+node))
	}
	return nil
}

// configure replaces settings in a TOML file.
func configure(file string, settings []string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	for _, setting := range settings {
		name, _, _ := strings.Cut(setting, " ")
		line := regexp.MustCompile(`(?m)^` + name + ` = .*$`)
		if !line.Match(text) {
			return fmt.Errorf("%s has no setting %s", file, name)
		}
		text = line.ReplaceAllLiteral(text, []byte(setting))
	}
	return os.WriteFile(file, text, 0o600)
}

func (c *comet) command(node int) []string {
	return []string{
		c.program, "start", "--home", nameOf(node), "--proxy_app", "persistent_kvstore",
		"--p2p.laddr", fmt.Sprintf("tcp://%s:%d", addressOf(node), peerPort+node),
		"--rpc.laddr", fmt.Sprint("tcp://127.0.0.1:", apiPort+node),
	}
}

// cometResult has the fields of all RPC results that are used.
type cometResult struct {
	Code     int
	Height   int `json:",string"`
	Peers    int `json:"n_peers,string"`
	Total    int `json:",string"`
	Block    struct{ Data struct{ Txs [][]byte } }
	Response struct {
		Data   string
		Height int `json:"last_block_height,string"`
	}
}

// cometResponse is a JSON-RPC response.
type cometResponse struct {
	ID     int
	Result cometResult
	Error  *struct{ Data string }
}

func (r *cometResponse) err() error {
	switch {
	case r.Error != nil: // usually a full mempool
		return fmt.Errorf("%w: %s", errBusy, r.Error.Data)
	case r.Result.Code != 0:
		return fmt.Errorf("code %d", r.Result.Code)
	}
	return nil
}

func rpcRequest(id int, method, params string) string {
	return fmt.Sprintf(`{"jsonrpc":"2.0","id":%d,"method":%q,"params":{%s}}`, id, method, params)
}

func rpc(node int, method, params string) (cometResult, error) {
	var response cometResponse
	if err := fetchJSON(apiPort+node, "/", "", rpcRequest(1, method, params), &response); err != nil {
		return cometResult{}, fmt.Errorf("%s: %w", method, err)
	}
	return response.Result, response.err()
}

// txParam returns the JSON-RPC parameter that submits a value as a "key=value" transaction. The first
// bytes of the value become the key.
func txParam(value string) string {
	const keyLength = 16
	tx := value[:keyLength] + "=" + value[keyLength:]
	return `"tx":"` + base64.StdEncoding.EncodeToString([]byte(tx)) + `"`
}

func (c *comet) connect(node int) error {
	return await(nameOf(node)+" is ready", func() bool {
		network, _ := rpc(node, "net_info", "")
		app, _ := rpc(node, "abci_info", "")
		return network.Peers >= *parties-1 && app.Response.Height > 0
	})
}

func (c *comet) write(node int, value string, wait bool) error {
	method := "broadcast_tx_sync"
	if wait {
		method = "broadcast_tx_commit"
	}

	result, err := rpc(node, method, txParam(value))
	if err == nil && wait && result.Height == 0 {
		return fmt.Errorf("not committed: %+v", result)
	}
	return err
}

// writeBatch does not wait for a block, because CometBFT serves the calls of a batch one after the other.
func (c *comet) writeBatch(node int, values []string) (accepted []string, err error) {
	requests := make([]string, len(values))
	for i, value := range values {
		requests[i] = rpcRequest(i, "broadcast_tx_sync", txParam(value))
	}

	var responses []cometResponse
	if err := fetchJSON(apiPort+node, "/", "", "["+strings.Join(requests, ",")+"]", &responses); err != nil {
		return nil, err
	}
	for _, response := range responses {
		if refusal := response.err(); refusal != nil {
			err = refusal
		} else {
			accepted = append(accepted, values[response.ID])
		}
	}
	return accepted, err
}

func (c *comet) final(node int) int {
	app, _ := rpc(node, "abci_info", "")
	size := -1
	_, _ = fmt.Sscanf(app.Response.Data, `{"size":%d}`, &size)
	return size
}

func (c *comet) dropped(n int, idle time.Duration) bool {
	switch {
	case idle < 2*time.Second:
		return false
	case idle > 6*time.Second: // without empty blocks, a transaction that only one mempool has stays there
		return true
	}

	for node := range n {
		if mempool, err := rpc(node, "num_unconfirmed_txs", ""); err != nil || mempool.Total > 0 {
			return false
		}
	}
	return true
}

func (c *comet) values(node int) (map[string]bool, error) {
	app, err := rpc(node, "abci_info", "")
	if err != nil {
		return nil, err
	}

	held := map[string]bool{}
	for height := 1; height <= app.Response.Height; height++ {
		result, err := rpc(node, "block", fmt.Sprintf(`"height":"%d"`, height))
		if err != nil {
			return nil, err
		}
		for _, tx := range result.Block.Data.Txs {
			held[strings.Replace(string(tx), "=", "", 1)] = true
		}
	}
	return held, nil
}

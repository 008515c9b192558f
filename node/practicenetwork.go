package node

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/durable/jsonfile"
	"pyvnode/ledger/record"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/original"
	"pyvnode/node/services/practice"
)

// The limits on the number of parties in a practice network.
const (
	MinPracticeParties = 2
	MaxPracticeParties = len(practiceParties)
)

// The account for original clients at the first party of a practice network. Several of the original
// programs have this login built in. Despite its name, the account has no role.
const (
	PracticeClient         = "admin"
	PracticeClientPassword = "1234"
)

var practiceParties = [...]string{"North", "South", "East", "West", "Harbour", "Market", "Mill"}

// PracticeNetwork is a temporary directory with the files of a whole network. Its data directories are
// ordinary ones, and the caller runs their nodes.
type PracticeNetwork struct {
	Nodes    []PracticeNode // the parties, and then a verifying node
	Password string         // of [PracticeUser] on every node

	PasswordFile string // holds [PracticeClientPassword]
	RecordFile   string // a record of kind "note" that is not in the ledger yet
	PeerList     string // written by [PracticeNetwork.SharePeers]

	network ledger.Hash
	dir     *practice.Dir
}

// PracticeNode locates a node of a [PracticeNetwork].
type PracticeNode struct {
	Name   string
	Data   string // the data directory
	Config string // the configuration file, which keeps the node on loopback and on its ports
}

// NewPracticeNetwork founds a network of the given number of parties, which must be within the limits. The
// caller must remove it.
func NewPracticeNetwork(ctx context.Context, parties int) (*PracticeNetwork, error) {
	dir, err := practice.NewDir()
	if err != nil {
		return nil, err
	}

	p := &PracticeNetwork{
		Password:     rand.Text(),
		PasswordFile: dir.Path("password"),
		RecordFile:   dir.Path("hello.json"),
		PeerList:     dir.Path(settings.BootstrapFile),
		dir:          dir,
	}
	for _, name := range append(practiceParties[:parties:parties], "Auditor") {
		data := dir.Path(strings.ToLower(name))
		p.Nodes = append(p.Nodes, PracticeNode{Name: name, Data: data, Config: data + ".json"})
	}

	if err := p.create(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("create the practice network: %w", err), p.Remove())
	}
	return p, nil
}

// Parties returns the nodes that may write.
func (p *PracticeNetwork) Parties() []PracticeNode { return p.Nodes[:len(p.Nodes)-1] }

// Auditor returns the verifying node.
func (p *PracticeNetwork) Auditor() PracticeNode { return p.Nodes[len(p.Nodes)-1] }

func (p *PracticeNetwork) create(ctx context.Context) error {
	if err := p.found(ctx); err != nil {
		return err
	}

	const portsPerNode = 3
	ports, err := practice.FreePorts(ctx, portsPerNode*len(p.Nodes))
	if err != nil {
		return err
	}
	for i, n := range p.Nodes {
		hasAdapter := i == 0
		own := ports[portsPerNode*i:]
		if err := n.writeConfig(practicePorts{peers: own[0], console: own[1], adapter: own[2]}, hasAdapter); err != nil {
			return err
		}
		if err := n.addAccounts(ctx, p.Password, hasAdapter); err != nil {
			return err
		}
	}

	// The original's sample client writes votes with made-up names.
	if err := original.SetPersonalPolicy(p.Nodes[0].Data, original.PersonalAllowed); err != nil {
		return err
	}

	if err := durable.WriteFile(p.PasswordFile, []byte(PracticeClientPassword+"\n"), 0o600); err != nil {
		return err
	}
	return p.writeRecord(ctx)
}

// found creates the keys and the genesis document, and lets all nodes join.
func (p *PracticeNetwork) found(ctx context.Context) error {
	doc := datadir.DefaultGenesis()
	doc.Name = "Practice"
	doc.Private = false // observers follow without being admitted
	doc.Parties = ledger.Parties{}
	for _, n := range p.Parties() {
		key, _, err := identity.Create(n.Data, rand.Reader)
		if err != nil {
			return err
		}
		doc.Members = append(doc.Members, ledger.OriginOf(key))
		doc.Parties[ledger.OriginOf(key)] = n.Name
	}

	g, _, err := FoundNetwork(ctx, p.Nodes[0].Data, doc)
	if err != nil {
		return err
	}
	p.network = g.Network()

	for _, n := range p.Nodes[1:] {
		if _, err := DataDir(n.Data).Join(ctx, g); err != nil {
			return err
		}
	}
	return nil
}

// practicePorts are fixed in a node's configuration, so that the printed addresses outlast a restart.
type practicePorts struct{ peers, console, adapter int }

func (n PracticeNode) writeConfig(ports practicePorts, hasAdapter bool) error {
	config := map[string]any{
		settings.Data:         filepath.Base(n.Data), // relative to the file
		settings.Listen:       []string{fmt.Sprint("/ip4/127.0.0.1/tcp/", ports.peers)},
		settings.WebListen:    fmt.Sprint("127.0.0.1:", ports.console),
		settings.LegacyListen: settings.Off,
		settings.LogLevel:     "error", // a node that the user starts shares a terminal with other commands
	}
	if hasAdapter {
		config[settings.LegacyListen] = fmt.Sprint("127.0.0.1:", ports.adapter)
	}

	return jsonfile.WriteIndented(n.Config, config, 0o600)
}

func (n PracticeNode) addAccounts(ctx context.Context, password string, hasAdapter bool) (err error) {
	accounts, err := OpenAccounts(Options{Data: n.Data})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, accounts.Close()) }()

	if err := accounts.Add(ctx, PracticeUser, password, users.Administrator|users.WebOnly); err != nil {
		return err
	}
	if _, err := accounts.ChangeRoles(ctx, PracticeUser, users.Files, 0); err != nil {
		return err
	}
	if hasAdapter {
		return accounts.Add(ctx, PracticeClient, PracticeClientPassword, 0)
	}
	return nil
}

// writeRecord mints a record, as an original client does before it sends one.
func (p *PracticeNetwork) writeRecord(ctx context.Context) error {
	payload := new(record.Dict)
	payload.Set(record.Text("text"), record.Text("Hello from an original client"))
	r, err := record.New(payload, time.Now(), rand.Reader)
	if err != nil {
		return err
	}
	if err := (record.Minter{Strength: 1}).Mint(ctx, r); err != nil {
		return err
	}

	line, err := r.MarshalJSON()
	if err != nil {
		return err
	}
	return durable.WriteFile(p.RecordFile, append(line, '\n'), 0o600)
}

// SharePeers adds the addresses of a party that has started to the peer lists of all other nodes, and
// to [PracticeNetwork.PeerList].
func (p *PracticeNetwork) SharePeers(from PracticeNode, addrs []string) error {
	for _, n := range p.Nodes {
		if n == from {
			continue
		}
		if err := settings.AddPeers(n.Data, addrs...); err != nil {
			return err
		}
	}

	list, err := settings.ReadPeerList(filepath.Join(p.Auditor().Data, settings.BootstrapFile))
	if err != nil {
		return err
	}
	list.Network = &p.network
	return durable.WriteFile(p.PeerList, list.Bytes(), 0o600)
}

// Remove deletes all files. The nodes must have stopped.
func (p *PracticeNetwork) Remove() error { return p.dir.Remove() }

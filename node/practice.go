package node

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"

	"pyvnode/ledger"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/datadir"
	"pyvnode/node/frontend/reach"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/practice"
	"pyvnode/p2p"
)

// PracticeUser is the only user of a practice node. They are no administrator, so they cannot set up
// email, backups or partners, or reach the machine's files.
const PracticeUser = "practice"

// Practice is an ordinary node with sample data in a temporary directory. It reads no settings, and has
// no peers.
type Practice struct {
	Password string // of [PracticeUser]

	dir     *practice.Dir
	node    *Running
	meeting atomic.Pointer[practice.Meeting]
}

// StartPractice starts a practice node. It listens on this machine only, unless lan lets phones reach its
// voting page. The caller must close it.
func StartPractice(ctx context.Context, lan bool) (_ *Practice, err error) {
	p := &Practice{Password: rand.Text()}
	if p.dir, err = practice.NewDir(); err != nil {
		return nil, err
	}
	if err := p.start(ctx, lan); err != nil {
		return nil, errors.Join(err, p.Close())
	}
	return p, nil
}

func (p *Practice) start(ctx context.Context, lan bool) error {
	data, doc := p.dir.Data(), datadir.DefaultGenesis()
	doc.Name = "Practice"
	doc.Private = false // the sample pages open without a member link
	doc.Parties = ledger.Parties{{}: "Sampleton Garden Society"}
	if _, _, err := FoundNetwork(ctx, data, doc); err != nil {
		return err
	}
	key, err := vault.Passphrase(practice.Passphrase)
	if err != nil {
		return err
	}
	if err := registry.CreateVault(ctx, data, key); err != nil {
		return err
	}
	if p.node, err = Run(context.WithoutCancel(ctx), p.options(lan)); err != nil {
		return err
	}

	if err := p.node.users.Add(ctx, PracticeUser, p.Password, users.WebOnly); err != nil {
		return err
	}
	if _, err := p.node.users.ChangeRoles(ctx, PracticeUser, users.Officer|users.Treasurer|users.Desk|users.Files, 0); err != nil {
		return err
	}
	v, err := registry.OpenVault(ctx, data, key)
	if err != nil {
		return err
	}
	return errors.Join(p.addSamples(ctx, v), v.Close())
}

func (p *Practice) options(lan bool) RunOptions {
	local := &web.Options{Listen: "127.0.0.1:0"}
	o := RunOptions{
		Options:    Options{Data: p.dir.Data(), Logger: slog.New(slog.DiscardHandler)},
		Network:    p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0"}},
		Address:    reach.Config{Fixed: true},
		Web:        local,
		Cast:       true,
		Disposable: true,
		practice:   p,
	}
	if lan {
		o.Address.Address.LAN, o.Address.Listen = true, ":0"
	} else {
		o.Public, o.CastPage = local, local
	}
	return o
}

func (p *Practice) addSamples(ctx context.Context, v *vault.Vault) error {
	r := p.node
	page, _ := r.address.Links()
	if page == "" {
		return errors.New("this computer is on no local network, so phones cannot join")
	}
	m, err := practice.AddMeeting(ctx, &registry.Registry{
		Elections:  r.elections.Office(r.host.Writer),
		Genesis:    r.host.Genesis(),
		Vault:      v,
		Page:       page + "/",
		ShortLinks: true,
	})
	if err != nil {
		return err
	}
	p.meeting.Store(m)
	return practice.AddBook(ctx, &treasury.Treasury{Books: r.books.Books(r.host.Writer), Vault: v})
}

// Link returns a link that logs in to the practice node's console once.
func (p *Practice) Link(ctx context.Context) (string, error) {
	login, err := p.node.pages.console.LoginCode(ctx, PracticeUser)
	if err != nil {
		return "", err
	}
	return login.Link, nil
}

// Wait blocks until ctx is done or the node fails.
func (p *Practice) Wait(ctx context.Context) error { return p.node.Wait(ctx) }

// Close stops the node and deletes its directory. A nil Practice is already closed.
func (p *Practice) Close() (err error) {
	if p == nil {
		return nil
	}
	if p.node != nil {
		err = p.node.Close()
	}
	return errors.Join(err, p.dir.Remove())
}

// practiceSlot holds the practice node that a real node's console has started.
type practiceSlot struct {
	mu      sync.Mutex
	current *Practice
}

func (slot *practiceSlot) StartPractice(ctx context.Context, lan bool) (err error) {
	slot.mu.Lock()
	defer slot.mu.Unlock()
	if slot.current == nil {
		slot.current, err = StartPractice(ctx, lan)
	}
	return err
}

func (slot *practiceSlot) PracticeLink(ctx context.Context) (string, error) {
	slot.mu.Lock()
	defer slot.mu.Unlock()
	if slot.current == nil {
		return "", nil
	}
	return slot.current.Link(ctx)
}

func (slot *practiceSlot) EndPractice() error {
	slot.mu.Lock()
	defer slot.mu.Unlock()
	err := slot.current.Close()
	slot.current = nil
	return err
}

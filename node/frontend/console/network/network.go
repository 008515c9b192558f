package network

import (
	"context"
	"embed"
	"io"
	"slices"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/console/feed"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/reach"
	"pyvnode/node/frontend/web"
)

// Files holds the package's templates and texts.
//
//go:embed templates/*.html texts/*.json
var Files embed.FS

// Node is the part of the running node that this package uses.
type Node interface {
	Status() health.Status
	Address() *reach.Service
	Parties() change.Service
	Founding() *founding.Service
	// Originals returns nil if the original protocol is off.
	Originals() site.Originals
	// Import adds other parties' entries from a file to their logs.
	Import(context.Context, io.Reader) (intake.EntrySummary, error)
	// Earlier returns the predecessor networks whose ledgers are stored here, newest first.
	Earlier() []site.Earlier
	// CreateNextKey creates the key that is to replace this node's.
	CreateNextKey() error
	// RelayCode lets a founder use this node as its relay. It is empty unless the node is vacant.
	RelayCode() string
	// Vacant reports whether the node has no chosen network and no records.
	Vacant() bool
	// Found founds the planned network and restarts the node. With force, it abandons the
	// unfinished ballots of the network that ends.
	Found(ctx context.Context, force bool) error
	// FoundAlone founds a network of this node only, and restarts the node.
	FoundAlone(network, party string, public bool) error
	// FoundingWarnings lists what would be lost by founding the planned network.
	FoundingWarnings(context.Context) ([]string, error)
	// Restore replaces a vacant node with a backup; alone declares that no other node has its ledger.
	Restore(ctx context.Context, from string, alone bool, o backup.RestoreOptions, p problem.Progress) error
	// Revocation prepares an entry file that revokes the node's key once it is imported.
	Revocation() (file []byte, warnings []string, err error)
	// ConfirmOnlyCopy lets the node write although no peer has answered since it started.
	ConfirmOnlyCopy(ctx context.Context, observersAsked bool) error
	// ObserversToAsk names the observers that may have newer records than this restored node.
	ObserversToAsk(context.Context) ([]string, error)
	// Restart restarts the node with the settings chosen in the console.
	Restart()
}

// Handlers serves the package's routes.
type Handlers struct {
	*site.Site
	Node     Node
	Settings site.Settings
	Feed     *feed.Feed
}

// Routes returns the package's pages and forms.
func (h *Handlers) Routes() []web.Route {
	return slices.Concat([]web.Route{
		{Pattern: "GET /network", Handle: h.showNetwork},
		{Pattern: "GET /network/invite", Handle: h.showInvitation},
		{Pattern: "GET /network/evidence/{id}", Handle: h.sendEvidence},
		{Pattern: "POST /network/hosts", Needs: users.Admin, Handle: h.addOriginalServer},
		{Pattern: "POST /network/hosts/remove", Needs: users.Admin, Handle: h.removeOriginalServer},
		{Pattern: "POST /setup/restore", Needs: users.Admin, MaxBody: site.MaxBackupUpload, Streamed: true, Secret: "secret", Handle: h.restoreBackup},
	}, h.setupRoutes(), h.partiesRoutes(), h.addressRoutes(), h.earlierRoutes(), h.observerRoutes())
}

// networkData is what the page "network" shows.
type networkData struct {
	Now         string // where live updates start
	Status      *health.Status
	Network     *feed.Network
	Replication *feed.Replication
	Evidence    []records.Accusation
	Originals   bool // the user can change the original servers
	Admin       bool
	Reach       reachData
	Private     bool
	Earlier     bool // the network has a predecessor
}

func (h *Handlers) showNetwork(x *web.Exchange) error {
	data := networkData{Private: h.Reader().Genesis().Private, Now: h.Feed.CurrentID(), Status: h.Status(), Originals: x.HasRole(users.Admin) && h.Node.Originals() != nil,
		Admin: x.HasRole(users.Admin), Earlier: h.HasEarlier() && x.HasRole(users.Officer|users.Treasurer)}
	data.Reach = h.reachData(data.Status, "/network")
	data.Network = h.Feed.Network(x.Context(), data.Status)
	var err error
	if data.Replication, err = h.Feed.Replication(x.Context(), data.Status); err != nil {
		return err
	}
	if !data.Admin {
		data.Network = data.Network.Plain()
		data.Replication = data.Replication.Plain()
	}
	data.Evidence = h.Reader().Accusations(x.Context())
	return x.ShowPage("network", data)
}

// sendEvidence responds with the proof of a node's misbehaviour, as a file that anyone can verify.
func (h *Handlers) sendEvidence(x *web.Exchange) error {
	ev, err := h.Reader().FindAccusation(x.Context(), x.PathValue("id"))
	if err != nil {
		return err
	}
	return x.SendFile(ev.ID.Short()+".evidence", "application/octet-stream", ev.Bytes)
}

// addOriginalServer adds a server of the original protocol, to which records are sent.
func (h *Handlers) addOriginalServer(x *web.Exchange) error {
	return h.changeOriginalServers(x, operations.AddOriginalServer)
}

func (h *Handlers) removeOriginalServer(x *web.Exchange) error {
	return h.changeOriginalServers(x, operations.RemoveOriginalServer)
}

func (h *Handlers) changeOriginalServers(x *web.Exchange, op operations.Operation[operations.Originals, string, operations.None]) error {
	host := x.PostFormValue("host")
	originals, err := site.RequireOriginals(h.Node.Originals())
	if err != nil {
		return err
	}
	if err := op.Do(x.Context(), h.Caller(x), originals, host); err != nil {
		return &problem.Problem{Class: problem.ClassUsage, Reason: "host", Message: problem.MessageOf(err), Hint: "give it as HOST:PORT, such as 192.0.2.7:6666"}
	}
	return x.Redirect("/network#originals")
}

package node

import (
	"slices"
	"strings"

	"pyvnode/node/settings"
)

// reloaded lists the settings that take effect without a restart.
var reloaded = []string{settings.LogLevel, settings.LogLevels, settings.Peers}

// Reload applies the configuration changes that need no restart: log levels, new peers and TLS
// certificates. It logs which other changed settings require one. On error nothing changes.
func (r *Running) Reload(old, c *settings.Config) error {
	list, err := c.PeerList()
	if err != nil {
		return err
	}
	level := strings.ToLower(c.LogLevel().String())
	if err := r.o.Levels.Set(append([]string{level}, c.LogLevels()...)...); err != nil {
		return err
	}
	r.net.Meet(list.Peers)
	for _, s := range r.pages.all() {
		s.RenewCertificate()
	}
	r.log.Info("settings were reloaded")
	waiting := slices.DeleteFunc(c.ChangedSince(old), func(name string) bool { return slices.Contains(reloaded, name) })
	if len(waiting) > 0 {
		r.log.Warn("some changed settings take effect only at the next start", "settings", strings.Join(waiting, ", "))
	}
	return nil
}

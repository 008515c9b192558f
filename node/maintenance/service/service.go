// Package service integrates a node with systemd: the unit file ([Unit], [Install]) and sd_notify
// messages ([Ready]).
//
// This package is internal to pyvnode, and can change with every release.
package service

import (
	"bytes"
	"context"
	_ "embed" // the unit file
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"pyvnode/ledger/durable"
	"pyvnode/node/base/problem"
)

const (
	// Dir is systemd's directory for locally installed units.
	Dir = "/etc/systemd/system"
	// PackageDir is systemd's directory for packaged units, which those in Dir override.
	PackageDir = "/usr/lib/systemd/system"
	// File is the name of the unit file.
	File = "pyvnode.service"
	// Data is the service's data directory.
	Data = "/var/lib/pyvnode"
)

// The shell commands that complete an installation.
const (
	makeUser = `systemd-sysusers --inline 'u pyvnode - "pyvnode" ` + Data + `'`
	makeData = "install -d -m 700 -o pyvnode -g pyvnode " + Data
	reload   = "systemctl daemon-reload"
	enable   = "systemctl enable " + File
	disable  = "systemctl disable --now " + File
)

//go:embed pyvnode.service
var unit string

// Unit returns the unit file. systemd does not restart the node after the exit codes in needPerson.
func Unit(needPerson []int) []byte {
	return []byte(strings.Replace(unit, "CODES", strings.Trim(fmt.Sprint(needPerson), "[]"), 1))
}

// Install writes the unit file to a directory. For [Dir] it also creates the user and the data
// directory and enables the service. It returns the commands that remain to be run: all of them for
// another directory, and the systemctl commands if systemd is not running.
func Install(ctx context.Context, dir string, unit []byte) (left []string, err error) {
	if dir != Dir {
		return []string{makeUser, makeData, reload, enable}, durable.WriteFile(filepath.Join(dir, File), unit, 0o644)
	}
	if err := errors.Join(mayChange(), checkOnPath()); err != nil {
		return nil, err
	}
	if _, err := os.Lstat(filepath.Join(PackageDir, File)); err == nil {
		return nil, &problem.Problem{Reason: "file-exists", Message: "the service is installed already, by a package", Hint: "systemctl enable --now " + File}
	}
	if err := sh(ctx, makeUser+" && "+makeData); err != nil {
		return nil, err
	}
	if err := durable.WriteFile(filepath.Join(dir, File), unit, 0o644); err != nil {
		return nil, err
	}
	if !systemdRuns() {
		return []string{reload, enable}, nil
	}
	return nil, sh(ctx, reload+" && "+enable)
}

// Uninstall removes the unit file from a directory. For [Dir] it stops the node first. The user and
// the data directory are kept.
func Uninstall(ctx context.Context, dir string) error {
	file := filepath.Join(dir, File)
	if dir != Dir {
		return os.Remove(file)
	}
	if err := mayChange(); err != nil {
		return err
	}
	if _, err := os.Lstat(file); err != nil {
		return err
	}
	if !systemdRuns() {
		return os.Remove(file)
	}
	if err := sh(ctx, disable); err != nil {
		return err
	}
	if err := os.Remove(file); err != nil {
		return err
	}
	return sh(ctx, reload)
}

// Owns reports whether a data directory is that of an installed service.
func Owns(data string) bool {
	installed := durable.Exists(filepath.Join(Dir, File)) || durable.Exists(filepath.Join(PackageDir, File))
	return installed && filepath.Clean(data) == Data
}

// Status describes the installed service.
type Status struct {
	File    string `json:"file"`
	Current bool   `json:"current"` // the file matches the one that this program writes
	Enabled string `json:"enabled"` // systemd's UnitFileState: whether the node starts at boot
	Active  string `json:"active"`  // systemd's ActiveState: whether it is running
}

// StatusOf compares the installed unit file with unit and queries systemd for the service's state.
func StatusOf(ctx context.Context, unit []byte) (*Status, error) {
	s := &Status{File: filepath.Join(Dir, File), Enabled: "unknown", Active: "unknown"}
	held, err := durable.ReadFile(s.File, 1<<20)
	if errors.Is(err, fs.ErrNotExist) {
		s.File = filepath.Join(PackageDir, File)
		held, err = durable.ReadFile(s.File, 1<<20)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil, &problem.Problem{Class: problem.ClassNotFound, Reason: "not-installed", Message: "systemd has no " + File, Hint: "install it as root", ToDo: problem.Do(problem.InstallService)}
	}
	if err != nil {
		return nil, err
	}
	s.Current = bytes.Equal(held, unit)
	if !systemdRuns() {
		return s, nil
	}
	for property, to := range map[string]*string{"UnitFileState": &s.Enabled, "ActiveState": &s.Active} {
		out, err := exec.CommandContext(ctx, "systemctl", "show", "--value", "--property", property, File).Output()
		if err != nil {
			return nil, fmt.Errorf("systemctl show %s: %w", File, err)
		}
		*to = strings.TrimSpace(string(out))
	}
	return s, nil
}

// mayChange returns an error unless systemd is installed and the caller is root.
func mayChange() error {
	if _, err := exec.LookPath("systemd-sysusers"); err != nil {
		return &problem.Problem{Reason: "no-systemd", Message: "services are installed for systemd, which is not on this machine",
			Hint: "have this system's own service manager run the node", ToDo: problem.Do(problem.RunNode)}
	}
	if os.Geteuid() != 0 {
		return &problem.Problem{Class: problem.ClassDenied, Reason: "permission", Message: "only root can install and remove services",
			Hint: "run the same command as root; anybody can see the file", ToDo: problem.Do(problem.PrintService)}
	}
	return nil
}

// checkOnPath returns an error if this program is outside systemd's search path. The unit names no
// directory, so that it is the same on every machine.
func checkOnPath() error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	if slices.Contains([]string{"/usr/local/bin", "/usr/bin"}, filepath.Dir(program)) {
		return nil
	}
	return &problem.Problem{Class: problem.ClassUsage, Reason: "usage", Message: fmt.Sprintf("systemd does not find this program in %s", filepath.Dir(program)),
		Hint: fmt.Sprintf("copy it there, with: install -m 755 %s /usr/local/bin/pyvnode; then install the service", program), ToDo: problem.Do(problem.InstallService)}
}

func systemdRuns() bool {
	_, err := os.Lstat("/run/systemd/system") // as sd_booted(3) does
	return err == nil
}

// sh runs one of the commands above.
func sh(ctx context.Context, command string) error {
	if out, err := exec.CommandContext(ctx, "sh", "-c", command).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", command, err, bytes.TrimSpace(out))
	}
	return nil
}

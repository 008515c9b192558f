// Package dataroot reads, checks and writes data directories of the original server, PyvServer
// (docs/design/original-protocol.md §9).
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with root.go, which opens a directory.
//
// A data directory contains:
//
//	chain/<kind>/initial.pydb        the records of a kind, next to the indexes initial.pidx and
//	                                 initial.hash.id and the replication queues replic.pydb and rstate.pydb
//	.pyvserv/passwd.secret           users
//	keys/<id>.pub, private/<id>.pem  key pairs
//	pyservid.init                    the site ID
//	ihosts.pydb                      replication hosts
//	payload/<user>/                  user files
//
// [Open] opens a directory for reading, [Check] reports its content and faults, and a [Builder]
// writes a new one.
//
// Reading never modifies the directory and treats it as possibly damaged or malicious. Symbolic
// links cannot escape it. Anything unreadable is reported as a [Finding] with its location and
// reason, and the rest is still read. Missing data is never guessed.
package dataroot

package web

import (
	"crypto/sha256"
	"encoding/hex"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"pyvnode/node/services/logo"
)

// logoCache holds the thumbnail of the organisation's logo. It notices when the file is replaced,
// which a command can do while the node runs.
type logoCache struct {
	mu      sync.Mutex
	file    fs.FileInfo // that image was made from
	image   []byte
	version string
}

// logo returns the thumbnail and a hash of it, or nil if there is no usable logo.
func (s *Server) logo() (image []byte, version string) {
	if s.o.Data == "" {
		return nil, ""
	}
	now, err := os.Stat(filepath.Join(s.o.Data, logo.File))
	if err != nil {
		return nil, ""
	}
	c := &s.logoCache
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.file == nil || !os.SameFile(c.file, now) || !c.file.ModTime().Equal(now.ModTime()) || c.file.Size() != now.Size() {
		if c.image, err = logo.Thumbnail(s.o.Data); err != nil {
			s.o.Log.Warn("cannot show the logo", "error", err)
		}
		sum := sha256.Sum256(c.image)
		c.file, c.version = now, hex.EncodeToString(sum[:6])
	}
	return c.image, c.version
}

// logoPath returns the path of the logo among the assets, or "" if there is none.
func (s *Server) logoPath() string {
	if image, version := s.logo(); image != nil {
		return "/assets/" + version + "/" + logo.File
	}
	return ""
}

// HasLogo reports whether the organisation has a logo.
func (x *Exchange) HasLogo() bool { return x.server.logoPath() != "" }

func (x *Exchange) sendLogo() error {
	image, version := x.server.logo()
	if image == nil || x.PathValue("version") != version {
		return ErrNoPage
	}
	x.Answer.Header().Set("Content-Type", logo.MediaType)
	x.Answer.Header().Set("Cache-Control", Forever)
	_, _ = x.Answer.Write(image) // the client may be gone
	return nil
}

package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"

	"pyvnode/ledger/record"
)

// uploadPart is the number of file bytes per message. It fits in a frame even when base64-encoded
// and incompressible.
const uploadPart = 16 << 10

// ErrClearText is returned by Download before StartSession, because the original does not send
// files unencrypted.
var ErrClearText = errors.New("the original protocol sends files only in a session: start one first")

// Upload stores the content of r as the user's file name (docs/design/original-protocol.md §7). If r or
// the connection fails, the connection is closed, which is the only way to signal an incomplete
// file. Whether the partial file is kept depends on the server.
func (c *Conn) Upload(ctx context.Context, name string, r io.Reader) error {
	if _, err := c.Do(ctx, "fput", name); err != nil {
		return err
	}
	var reply record.Value
	err := c.exchange(ctx, func() error {
		part := make([]byte, uploadPart)
		for {
			n, err := io.ReadFull(r, part)
			if n > 0 {
				if err := c.extend(ctx); err != nil {
					return err
				}
				if err := c.writeRequest(record.Bytes(part[:n])); err != nil {
					return err
				}
			}
			if err == io.EOF || err == io.ErrUnexpectedEOF {
				break
			}
			if err != nil {
				return err
			}
		}
		err := c.writeRequest(record.Bytes{})
		if err == nil {
			reply, err = c.readReply()
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("upload of %q: %w", name, err)
	}
	return Refusal("fput", reply)
}

// Download writes the user's file name to w and returns its size in bytes. If the server sends more
// or fewer bytes than it announced, Download fails and closes the connection, and w holds a partial
// file.
func (c *Conn) Download(ctx context.Context, name string, w io.Writer) (int64, error) {
	if c.key == "" {
		return 0, ErrClearText
	}
	reply, err := c.Do(ctx, "fget", name)
	if err != nil {
		return 0, err
	}
	var written int64
	err = c.exchange(ctx, func() error {
		announced, _ := text(reply, 1)
		size, err := strconv.ParseInt(announced, 10, 64)
		if err != nil || size < 0 {
			return fmt.Errorf("%w: invalid file size %q", ErrReply, announced)
		}
		for stream := c.key.Stream(); ; {
			part, err := c.readFrame()
			if err != nil {
				return err
			}
			if len(part) == 0 {
				break
			}
			if written+int64(len(part)) > size {
				return fmt.Errorf("%w: file is longer than the announced %d bytes", ErrReply, size)
			}
			stream.XORKeyStream(part, part)
			n, err := w.Write(part)
			written += int64(n)
			if err != nil {
				return err
			}
			if err := c.extend(ctx); err != nil {
				return err
			}
		}
		if written != size {
			return fmt.Errorf("%w: %d bytes announced, %d received", ErrReply, size, written)
		}
		reply, err = c.readReply()
		return err
	})
	if err != nil {
		return written, fmt.Errorf("download of %q: %w", name, err)
	}
	return written, Refusal("fget", reply)
}

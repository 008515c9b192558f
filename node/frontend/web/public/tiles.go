package public

import (
	"bytes"
	"net/http"
	"path"
	"time"

	"pyvnode/node/frontend/web"
)

// Receipts, and logs for tools that read transparency logs: see package tiles.

func (s *server) sendReceipt(x *web.Exchange) error {
	raw, err := s.node.Tiles().ReceiptAt(x.Context(), x.PathValue("network"), x.PathValue("origin"), x.PathValue("seq"))
	if err != nil {
		return err
	}
	return x.SendFile("record.receipt", "text/plain; charset=utf-8", raw)
}

func (s *server) sendCheckpoint(x *web.Exchange) error {
	logs, o, err := s.node.Tiles().Locate(x.PathValue("log"))
	if err != nil {
		return err
	}
	note, err := logs.Checkpoint(x.Context(), o)
	if err != nil {
		return err
	}
	return x.SendFile("checkpoint", "text/plain; charset=utf-8", note)
}

func (s *server) sendTile(x *web.Exchange) error {
	logs, o, err := s.node.Tiles().Locate(x.PathValue("log"))
	if err != nil {
		return err
	}
	tile, err := logs.Tile(x.Context(), o, x.PathValue("tile"))
	if err != nil {
		return err
	}
	return s.sendImmutable(x, tile)
}

// sendTiledRecord answers with a record in its normal form. Its hash is in the header of its entry.
func (s *server) sendTiledRecord(x *web.Exchange) error {
	logs, o, err := s.node.Tiles().Locate(x.PathValue("log"))
	if err != nil {
		return err
	}
	record, err := logs.Record(x.Context(), o, x.PathValue("seq"))
	if err != nil {
		return err
	}
	return s.sendImmutable(x, record)
}

// sendImmutable answers with bytes that never change at their path, or with the requested part of them.
func (s *server) sendImmutable(x *web.Exchange, raw []byte) error {
	x.SetFileHeaders(path.Base(x.URL.Path), "application/octet-stream")
	x.SetCacheControl(web.Forever)
	http.ServeContent(x.Answer, x.Request, "", time.Time{}, bytes.NewReader(raw))
	return nil
}

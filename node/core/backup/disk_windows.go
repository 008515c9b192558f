package backup

import (
	"path/filepath"
	"strings"
)

func fileSystemID(path string) (string, error) {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return "", err
	}
	return strings.ToUpper(filepath.VolumeName(path)), nil
}

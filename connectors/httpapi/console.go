package httpapi

import (
	"crypto/sha256"
	"embed"
	"fmt"
	"io/fs"
	"net/http"
	"strings"
	"sync"

	"github.com/klauspost/compress/gzhttp"
)

// consoleFiles are built from console/src by "npm run build", and committed so that Go alone builds the program.
//
//go:embed console/dist
var consoleFiles embed.FS

const consoleFolder = "console/dist/"

// consolePolicy lets the page load from and talk to its own node only. It forbids inline scripts and styles.
const consolePolicy = "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// registerConsole serves the console at / and its files beside it. Its views are fragments of that address.
func registerConsole(mux *http.ServeMux) {
	mux.Handle("GET /{$}", serveConsoleFile("index.html"))
	paths, _ := fs.Glob(consoleFiles, consoleFolder+"console*") // it fails only for a malformed pattern
	for _, path := range paths {
		name := strings.TrimPrefix(path, consoleFolder)
		mux.Handle("GET /"+name, serveConsoleFile(name))
	}
}

// serveConsoleFile compresses a file, and lets a browser keep it until it changes, since a store's phones may have a slow line.
func serveConsoleFile(name string) http.Handler {
	path := consoleFolder + name
	findTag := sync.OnceValues(func() (string, error) {
		content, err := consoleFiles.ReadFile(path)
		return fmt.Sprintf(`W/"%x"`, sha256.Sum256(content)), err // weak, since it stands for each encoding
	})
	return gzhttp.GzipHandler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		tag, err := findTag()
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		w.Header().Set("ETag", tag)
		w.Header().Set("Content-Security-Policy", consolePolicy)
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Cache-Control", "no-cache")
		http.ServeFileFS(w, r, consoleFiles, path)
	}))
}

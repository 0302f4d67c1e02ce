package httpapi

import (
	"embed"
	"net/http"
)

// consoleFiles are built from console/src by "npm run build", and committed so that Go alone builds the program.
//
//go:embed console/dist
var consoleFiles embed.FS

// consolePolicy lets the page load from and talk to its own node only. It forbids inline scripts and styles.
const consolePolicy = "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// registerConsole serves the console at / and its files beside it. Its views are fragments of that address.
func registerConsole(mux *http.ServeMux) {
	mux.Handle("GET /{$}", serveConsoleFile("index.html"))
	for _, name := range []string{"console.js", "console.css", "console.svg", "console.woff2", "console-licences.txt"} {
		mux.Handle("GET /"+name, serveConsoleFile(name))
	}
}

func serveConsoleFile(name string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Security-Policy", consolePolicy)
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Cache-Control", "no-cache")
		http.ServeFileFS(w, r, consoleFiles, "console/dist/"+name)
	}
}

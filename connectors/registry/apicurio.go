package registry

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// This file reads Apicurio's own API, for the ids in its headers. Its copy of Confluent's API counts either
// contents or versions, by a setting of the server, so there such an id may name another schema.

const apicurioAPI = "/apis/registry/v2"

// findApicurioURL returns the URL of Apicurio's own API, given that of its copy of Confluent's.
func findApicurioURL(address string) string {
	server, _, _ := strings.Cut(address, "/apis/ccompat/")
	return strings.TrimSuffix(server, "/") + apicurioAPI
}

func locateApicurioID(id schemaID) string {
	if id.kind == contentID {
		return fmt.Sprint("/ids/contentIds/", id.number)
	}
	return fmt.Sprint("/ids/globalIds/", id.number)
}

func locateArtifact(ref reference) string {
	return "/groups/" + url.PathEscape(cmp.Or(ref.group, "default")) + "/artifacts/" + url.PathEscape(ref.Subject) + "/versions/" + url.PathEscape(ref.artifactVersion)
}

// fetchArtifact returns the schema at a path, in the form that Confluent's API has.
func (d *download) fetchArtifact(ctx context.Context, path string) (schema, error) {
	var text []byte
	if err := d.apicurio.Do(ctx, http.MethodGet, path, nil, &text); err != nil {
		return schema{}, err
	}
	s := schema{Schema: string(text), SchemaType: guessFormat(text)}
	var references []struct{ Name, GroupID, ArtifactID, Version string }
	err := d.apicurio.Do(ctx, http.MethodGet, path+"/references", nil, &references)
	if readStatus(err) == http.StatusNotFound && !saysMissing(err) { // The server is older than references.
		return s, nil
	}
	for _, ref := range references {
		s.References = append(s.References, reference{Name: ref.Name, Subject: ref.ArtifactID, group: ref.GroupID, artifactVersion: ref.Version})
	}
	return s, err
}

// guessFormat tells a schema's format by its text, since the answer does not name it.
func guessFormat(text []byte) string {
	var tree any
	if json.Unmarshal(text, &tree) != nil {
		return "PROTOBUF"
	}
	switch node := tree.(type) {
	case bool:
		return "JSON"
	case map[string]any:
		kind, _ := node["type"].(string)
		if !slices.Contains([]string{"record", "error", "enum", "fixed", "map", "int", "long", "float", "double", "bytes"}, kind) {
			return "JSON"
		}
	}
	return "AVRO"
}

// namesMissingArtifact reads the body of a 404.
func namesMissingArtifact(body []byte) bool {
	var answer struct{ Name string }
	return json.Unmarshal(body, &answer) == nil &&
		slices.Contains([]string{"ArtifactNotFoundException", "ContentNotFoundException", "VersionNotFoundException"}, answer.Name)
}

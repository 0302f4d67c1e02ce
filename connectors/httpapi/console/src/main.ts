import font from "@fontsource-variable/inter/files/inter-latin-wght-normal.woff2";
import { mount } from "svelte";
import "./styles/tokens.css";
import "./styles/base.css";
import { language } from "$lib/translate";
import App from "./shell/App.svelte";

// Imported here and not in a style sheet, so that the build lists the font's licence.
document.fonts.add(new FontFace("Inter", `url("${font}")`, { weight: "100 900", display: "swap" }));
document.documentElement.lang = language;
mount(App, { target: document.body });

<!-- @component A text for a scanner. It is black on white in both themes, since many scanners read nothing else. -->
<script lang="ts">
  import encodeQR from "qr";

  let { text, label }: { text: string; label: string } = $props();
  const quietZone = 4; // modules, as ISO/IEC 18004 demands
  const rows = $derived(encodeQR(text, "raw", { border: quietZone }));
  const path = $derived(
    rows.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : ""))).join(""),
  );
</script>

<svg role="img" aria-label={label} viewBox="0 0 {rows.length} {rows.length}" shape-rendering="crispEdges">
  <rect width="100%" height="100%" fill="white" />
  <path d={path} fill="black" />
</svg>

<style>
  svg {
    flex: none;
    width: 132px;
    height: 132px;
    forced-color-adjust: none;
  }
</style>

<script lang="ts">
  import { type Tone, chooseTone, nameCode } from "$lib/words";

  let { code = "", text, tone }: { code?: string; text?: string; tone?: Tone } = $props();
</script>

<span data-tone={tone ?? chooseTone(code)}>{text ?? nameCode(code)}</span>

<style>
  span {
    display: inline-flex;
    align-items: center;
    gap: 5px;
    padding: 1px 8px;
    border-radius: var(--radius);
    background: var(--tone-soft);
    color: var(--tone);
    font-size: var(--text-small);
    font-weight: 550;
  }
  span::before {
    content: "";
    flex: none;
    width: 6px;
    height: 6px;
    border-radius: 50%;
    background: currentColor;
  }
</style>

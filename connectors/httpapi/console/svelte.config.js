export default {
  compilerOptions: {
    runes: true,
    // By content and not by path, so that every checkout builds the same bytes.
    cssHash: ({ hash, css }) => `s-${hash(css)}`,
  },
};

import { defineConfig } from 'vite';

/** The same names and bytes in every build: the built files are committed. */
export default defineConfig({
  build: {
    outDir: '../src/main/resources/io/millrace/console/web',
    emptyOutDir: true,
    target: 'es2023',
    modulePreload: false,
    assetsInlineLimit: 0,
    rolldownOptions: {
      output: {
        entryFileNames: 'console.js',
        chunkFileNames: 'console-[name].js',
        assetFileNames: 'console[extname]',
      },
    },
  },
});

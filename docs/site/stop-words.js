// Runs in the theme's search worker, before it sees a query. The theme treats every word as a prefix, so in "which heap do I set"
// the word "I" would match "installing". This drops the words that the index leaves out too, unless the query has no others.
addEventListener("message", ({ data: message }) => {
  if (typeof message.data === "string") {
    const words = message.data.split(/[\s?]+/).filter((word) => lunr.stopWordFilter(word.toLowerCase()));
    message.data = words.join(" ") || message.data;
  }
});

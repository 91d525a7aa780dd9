// Replaces the overview every two seconds, and says so when it is out of date.
async function refresh() {
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), 5000);
  let lost = true;
  try {
    const reply = await fetch("./", { signal: late.signal });
    if (reply.status === 401) return location.reload(); // the class was started again
    if (reply.ok) {
      const page = new DOMParser().parseFromString(await reply.text(), "text/html");
      document.querySelector("main").replaceWith(page.querySelector("main"));
      document.title = page.title;
      lost = false;
    }
  } catch {
    // The page says so below.
  }
  clearTimeout(timer);
  document.getElementById("lost").hidden = !lost;
  setTimeout(refresh, 2000);
}
setTimeout(refresh, 2000);

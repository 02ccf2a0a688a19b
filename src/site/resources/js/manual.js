// Anchors, search and a menu for the rendered manual. search-index.js has the text, so that all works without a server.
(function () {
    "use strict";
    const root = new URL("..", document.currentScript.src);
    const headings = [...document.querySelectorAll("#bodyColumn h1, #bodyColumn h2, #bodyColumn h3")];

    // The names that links have in the repository, as in "#a-new-host".
    for (const heading of headings) {
        heading.id = heading.textContent.toLowerCase().replace(/[^\p{L}\p{N} _-]/gu, "").replaceAll(" ", "-");
    }
    if (location.hash) {
        document.getElementById(decodeURIComponent(location.hash.substring(1)))?.scrollIntoView();
    }

    const sections = headings.filter(heading => "H2" === heading.tagName);
    if (sections.length > 3) {
        const contents = document.createElement("p");
        contents.className = "page-contents";
        for (const heading of sections) {
            const link = contents.appendChild(document.createElement("a"));
            link.href = "#" + heading.id;
            link.textContent = heading.textContent;
        }
        headings[0].after(contents);
    }

    const column = document.getElementById("leftColumn");
    const menu = document.createElement("button");
    menu.id = "menu-button";
    menu.textContent = "Contents";
    menu.addEventListener("click", () => column.classList.toggle("open"));

    const input = document.createElement("input");
    input.type = "search";
    input.placeholder = "Search (press /)";
    input.setAttribute("aria-label", "Search the manual");
    const list = document.createElement("ol");
    list.id = "search-results";
    list.hidden = true;
    column.prepend(input, menu, list);

    // Every word has to occur. Headings count more than text, and the whole phrase more than single words.
    function score(section, words, phrase) {
        const heading = (section.page + " " + section.heading).toLowerCase();
        const text = section.text.toLowerCase();
        let sum = (heading.includes(phrase) ? 20 : 0) + (text.includes(phrase) ? 10 : 0);
        for (const word of words) {
            const isInHeading = heading.includes(word);
            if (!isInHeading && !text.includes(word)) {
                return 0;
            }
            sum += isInHeading ? 5 : 1;
        }
        return sum;
    }

    function excerpt(text, phrase, word) {
        const lower = text.toLowerCase();
        const hit = lower.includes(phrase) ? lower.indexOf(phrase) : lower.indexOf(word);
        const at = hit < 40 ? 0 : text.indexOf(" ", hit - 40) + 1;
        return (at > 0 ? "… " : "") + text.substring(at, at + 160).replace(/\s\S*$/, " …");
    }

    function search() {
        const phrase = input.value.trim().toLowerCase();
        const words = phrase.split(/\s+/);
        list.replaceChildren();
        list.hidden = phrase.length < 2;
        if (list.hidden) {
            return;
        }
        const hits = window.manualSections.map(section => ({section, score: score(section, words, phrase)}))
            .filter(hit => hit.score > 0).sort((a, b) => b.score - a.score).slice(0, 10);
        for (const {section} of hits) {
            const link = list.appendChild(document.createElement("li")).appendChild(document.createElement("a"));
            link.href = new URL(section.url, root);
            link.appendChild(document.createElement("b")).textContent =
                section.page === section.heading ? section.page : section.page + " › " + section.heading;
            link.appendChild(document.createElement("span")).textContent = excerpt(section.text, phrase, words[0]);
        }
        if (0 === hits.length) {
            list.appendChild(document.createElement("li")).textContent = "Nothing found";
        }
    }

    input.addEventListener("input", search);
    input.addEventListener("keydown", event => {
        if ("Enter" === event.key) {
            list.querySelector("a")?.click();
        }
    });
    document.addEventListener("keydown", event => {
        if ("/" === event.key && event.target !== input) {
            event.preventDefault();
            input.focus();
        } else if ("Escape" === event.key) {
            input.value = "";
            search();
        }
    });
    document.addEventListener("click", event => {
        if (event.target !== input) {
            list.hidden = true;
        }
    });
}());

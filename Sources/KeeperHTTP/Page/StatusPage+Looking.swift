extension StatusPage {
    /// Reloads the page every two seconds while it is visible, and when the reader wants to see other apps.
    static let looking = """
        const main = document.querySelector("main");
        const offline = document.getElementById("offline");
        // Without user and password, which a page's own address may hold and a request's must not.
        const folder = location.origin + location.pathname.replace(/[^/]*$/, "");
        // The request that is under way.
        let question;
        let next;

        // In the language of the page, whatever has been chosen elsewhere: only a part of it is taken over.
        const pageAddress = () => {
            const query = new URLSearchParams(location.search);
            query.set("language", document.documentElement.lang);
            return folder + "?" + query;
        };

        const look = async () => {
            clearTimeout(next);
            question?.abort();
            const asked = question = new AbortController();
            const limit = setTimeout(() => asked.abort(), 5000);
            try {
                const answer = await fetch(pageAddress(), { cache: "no-store", signal: asked.signal });
                if (!answer.ok) throw new Error(answer.status);
                const page = new DOMParser().parseFromString(await answer.text(), "text/html");
                localise(page);
                renew(main, page.querySelector("main"));
                document.title = page.title;
                offline.textContent = "";
            } catch {
                // Another question has taken its place.
                if (asked !== question) return;
                offline.textContent = offline.dataset.words;
            } finally {
                clearTimeout(limit);
            }
            if (asked !== question) return;
            question = undefined;
            if (!document.hidden) next = setTimeout(look, 2000);
        };

        document.addEventListener("visibilitychange", () => {
            if (!document.hidden) look();
        });

        const visit = address => {
            history.replaceState(null, "", address);
            look();
        };
        const search = form => visit("?" + new URLSearchParams(new FormData(form)));
        let typed;
        main.addEventListener("input", event => {
            clearTimeout(typed);
            typed = setTimeout(search, 250, event.target.form);
        });
        main.addEventListener("submit", event => {
            event.preventDefault();
            search(event.target);
        });
        main.addEventListener("click", event => {
            const link = event.target.closest(".pages a");
            if (!link) return;
            event.preventDefault();
            visit(link.getAttribute("href"));
        });

        localise(document);
        next = setTimeout(look, 2000);
        """
}

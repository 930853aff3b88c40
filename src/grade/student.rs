//! Who a hand-in belongs to.

use serde::{Deserialize, Serialize};

/// What a roster or a download says about a student. Unknown fields are empty.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Student {
    pub(crate) name: String,
    /// The number that the university gives its students. Canvas calls it the SIS user ID.
    pub(crate) id: String,
    pub(crate) canvas_id: String,
    pub(crate) login: String,
    pub(crate) github: String,
    pub(crate) email: String,
    pub(crate) section: String,
    /// The name of the student's hand-in, if the teacher has stated it.
    pub(crate) submission: String,
}

/// What a download says about a hand-in.
#[cfg(unix)]
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Origin {
    pub(crate) students: Vec<Student>,
    pub(crate) is_late: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) uploaded: Option<Uploaded>,
}

/// When a hand-in was uploaded.
#[cfg(unix)]
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Uploaded {
    /// The highest ID of its files. Canvas's download has no times, but later files have higher IDs.
    CanvasFile(u64),
    /// Milliseconds since 1970.
    Time(u64),
}

#[cfg(unix)]
impl Origin {
    /// Compares the times of two uploads, if both have one of the same kind.
    pub(crate) fn compare_uploads(&self, other: &Origin) -> Option<std::cmp::Ordering> {
        match (self.uploaded?, other.uploaded?) {
            (Uploaded::CanvasFile(own), Uploaded::CanvasFile(other)) | (Uploaded::Time(own), Uploaded::Time(other)) => {
                Some(own.cmp(&other))
            }
            _ => None,
        }
    }
}

/// Returns the places in a roster of the students whose hand-in this is. `known` is what the download says about one of
/// them. If several fit equally well, none is returned: a grade for the wrong student would be worse.
pub(crate) fn find(roster: &[Student], submission: &str, known: &Student) -> Vec<usize> {
    let same = |one: &str, other: &str| !one.is_empty() && one.to_lowercase() == other.to_lowercase();
    let all =
        |fits: &dyn Fn(&Student) -> bool| (0..roster.len()).filter(|place| fits(&roster[*place])).collect::<Vec<_>>();
    let stated = all(&|student| same(&student.submission, submission));
    if !stated.is_empty() {
        return stated;
    }
    let differ = |one: &str, other: &str| !one.is_empty() && !other.is_empty() && !same(one, other);
    let is_other = |student: &Student| differ(&student.canvas_id, &known.canvas_id) || differ(&student.id, &known.id);
    // GitHub Classroom puts the name of the assignment before the login.
    let ends = submission.match_indices('-').map(|(at, _)| &submission[at + 1..]);
    let mut ways = [
        all(&|student| same(&student.canvas_id, &known.canvas_id)),
        all(&|student| same(&student.id, &known.id)),
        all(&|student| same(&student.email, &known.email)),
        all(&|student| student.logins().any(|login| same(login, submission))),
        all(&|student| !is_other(student) && (student.is_called(submission) || student.is_called(&known.name))),
    ]
    .into_iter()
    .chain(ends.map(|end| all(&|student| student.logins().any(|login| same(login, end)))));
    ways.find(|found| !found.is_empty()).filter(|found| found.len() == 1).unwrap_or_default()
}

impl Student {
    fn logins(&self) -> impl Iterator<Item = &str> {
        let mailbox = self.email.split('@').next().unwrap_or_default();
        [&*self.login, &self.github, &self.email, mailbox, &self.id].into_iter()
    }

    /// Ignores case and punctuation, and whether the last name comes first.
    fn is_called(&self, name: &str) -> bool {
        let words = |name: &str| -> Vec<String> {
            name.split(|letter: char| !letter.is_alphanumeric())
                .filter(|word| !word.is_empty())
                .map(str::to_lowercase)
                .collect()
        };
        let (own, other) = (words(&self.name), words(name).concat());
        (0..own.len()).any(|first| own[first..].concat() + &own[..first].concat() == other)
    }

    /// Adds the numbers that only a download knows.
    pub(crate) fn or(mut self, known: &Student) -> Student {
        for (own, other) in [(&mut self.id, &known.id), (&mut self.canvas_id, &known.canvas_id)] {
            if own.is_empty() {
                own.clone_from(other);
            }
        }
        self
    }

    /// Returns whether both are the same person, although only one may have been completed by a download.
    pub(crate) fn is(&self, other: &Student) -> bool {
        self.clone().or(other) == other.clone().or(self)
    }

    /// Returns the best of what is known for people to read.
    pub(crate) fn label(&self) -> &str {
        let fields = [&self.name, &self.login, &self.github, &self.email, &self.id, &self.submission];
        fields.into_iter().find(|field| !field.is_empty()).map_or("", String::as_str)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hand_ins_are_matched_only_if_it_is_clear() {
        let student = |name: &str, canvas_id: &str, github: &str| Student {
            name: name.into(),
            canvas_id: canvas_id.into(),
            github: github.into(),
            ..Student::default()
        };
        let roster =
            [student("Doe, Jane", "11", "ann"), student("Jane Doe", "12", "mary-ann"), student("José Núñez", "", "")];
        let of_canvas = |id: &str| student("", id, "");
        for (submission, known, expected) in [
            ("doejane", of_canvas("12"), &[1][..]),
            ("doejane", of_canvas("13"), &[]),
            ("Jane Doe", of_canvas(""), &[]),
            ("núñezjosé", of_canvas("14"), &[2]),
            ("lab3-Ann", of_canvas(""), &[0]),
            ("lab3-mary-ann", of_canvas(""), &[1]),
            ("joann", of_canvas(""), &[]),
        ] {
            assert_eq!(find(&roster, submission, &known), expected, "{submission}");
        }
    }
}

//! The question "In which region?". A form that asks it has a variant for each region, with the values that
//! fit there.

use crate::commands::{ArgumentKind, Flag};

use super::Form;
use super::field::{Field, FieldKind};

const REGION: Flag = Flag::new("region", ArgumentKind::Cluster, "");

impl Form {
    /// Joins the variants of one action, each with its region's name, into a form that first asks for the
    /// region. `help` explains that question. Returns `None` if there is no variant for `chosen`.
    pub fn in_regions(
        variants: Vec<(String, Self)>,
        chosen: &str,
        help: &'static str,
    ) -> Option<Self> {
        let names: Vec<String> = variants.iter().map(|(name, _)| name.clone()).collect();
        let at = names.iter().position(|name| name == chosen)?;
        let with_region_field = |(name, mut form): (String, Self)| {
            let mut field = Field::on_request(FieldKind::Region, Flag { help, ..REGION });
            field.is_first = true;
            field.is_choice = true;
            field.offered = name.clone();
            field.value = name;
            field.options = names.clone();
            form.fields.insert(0, field);
            form
        };
        let variants: Vec<Self> = variants.into_iter().map(with_region_field).collect();
        Some(Self { regions: variants.clone(), ..variants.into_iter().nth(at)? })
    }

    /// Becomes the variant for a region. The values that were entered stay.
    pub(super) fn choose_region(&mut self, region: &str) {
        let is_variant =
            |form: &&Self| form.fields.first().is_some_and(|field| field.value == region);
        let Some(mut next) = self.regions.iter().find(is_variant).cloned() else { return };
        for (field, old) in next.fields.iter_mut().zip(&self.fields) {
            if !old.is_fixed && old.value != old.offered {
                field.value.clone_from(&old.value);
            }
        }
        *self = Self { regions: std::mem::take(&mut self.regions), ..next };
    }
}
